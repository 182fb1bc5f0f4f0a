//! Small packets from pod to pod that show what their links do, and trains of large ones that show the bandwidth.

mod receiver;
mod sender;
mod train;

use std::hash::Hasher;
use std::io;
use std::net::{Ipv4Addr, UdpSocket};

pub use receiver::{Receiver, ReceiverReport};
pub use sender::{ProbeSettings, Sender, Sent};

use crate::sys;

const MAGIC: &[u8; 8] = b"orrprobe";
/// Bytes of a small packet, without headers.
const SMALL: usize = 64;
/// Bytes of a train's packet on its link, with headers of Ethernet, IPv4 and UDP.
const LARGE: usize = 1400;
const HEADERS: usize = 14 + 20 + 8;

/// Room for trains, which come and leave at once.
const BUFFER: i32 = 8 << 20;

/// Opens the socket of a pod's probes at its own address, in the calling thread's network namespace.
pub fn listen(address: Ipv4Addr, port: u16) -> io::Result<UdpSocket> {
    let socket = UdpSocket::bind((address, port))?;
    socket.set_nonblocking(true)?;
    for (beyond_limit, within) in [
        (libc::SO_RCVBUFFORCE, libc::SO_RCVBUF),
        (libc::SO_SNDBUFFORCE, libc::SO_SNDBUF),
    ] {
        sys::set_option(&socket, libc::SOL_SOCKET, beyond_limit, BUFFER)
            .or_else(|_| sys::set_option(&socket, libc::SOL_SOCKET, within, BUFFER))?; // the first takes NET_ADMIN
    }
    Ok(socket)
}

/// The same for all agents of a run.
pub type Session = [u8; 16];

/// Makes the session's number of the token, which nobody can find out from it.
#[allow(deprecated)] // The only hash of the standard library that takes a key and stays the same.
pub fn session(token: &str) -> Session {
    let hash = |keys: (u64, u64), bytes: &[u8]| {
        let mut hasher = std::hash::SipHasher::new_with_keys(keys.0, keys.1);
        hasher.write(bytes);
        hasher.finish()
    };
    let key = (hash((0, 0), token.as_bytes()), hash((0, 1), token.as_bytes()));
    let [first, second] = [hash(key, b"first"), hash(key, b"second")];
    (u128::from(first) << 64 | u128::from(second)).to_be_bytes()
}

/// Contents of a probe.
#[derive(Debug, PartialEq)]
struct Label {
    /// Number of the part of the run.
    period: u32,
    /// Number of the packet, or of the train that it belongs to.
    sequence: u32,
    /// Packets of the train that come after this one; `None` for small packets.
    following: Option<u32>,
    /// Nanoseconds since 1970.
    sent: i64,
}

impl Label {
    fn write(&self, session: &Session) -> Vec<u8> {
        let size = if self.following.is_some() {
            LARGE - HEADERS
        } else {
            SMALL
        };
        let mut packet = Vec::with_capacity(size);
        packet.extend(MAGIC);
        packet.extend(session);
        packet.extend(
            [self.period, self.sequence, self.following.unwrap_or(u32::MAX)]
                .map(u32::to_be_bytes)
                .as_flattened(),
        );
        packet.extend(self.sent.to_be_bytes());
        packet.resize(size, 0);
        packet
    }

    /// Reads a packet; `None` if it is not one of this session.
    fn read(packet: &[u8], session: &Session) -> Option<Self> {
        let rest = packet.strip_prefix(MAGIC)?.strip_prefix(session)?;
        let number = |at: usize| rest.get(at..)?.first_chunk().copied().map(u32::from_be_bytes);
        let sent = i64::from_be_bytes(*rest.get(12..)?.first_chunk()?);
        let following = Some(number(8)?).filter(|following| *following != u32::MAX);
        Some(Self {
            period: number(0)?,
            sequence: number(4)?,
            following,
            sent,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packets_of_other_sessions_are_not_read() {
        let ours = session("token");
        for following in [None, Some(3)] {
            let label = Label {
                period: 2,
                sequence: 7,
                following,
                sent: -5,
            };
            let packet = label.write(&ours);
            assert_eq!(packet.len(), if following.is_some() { 1358 } else { 64 });
            assert_eq!(Label::read(&packet, &ours), Some(label));
            assert_eq!(Label::read(&packet, &session("another")), None);
            assert_eq!(Label::read(&packet[..40], &ours), None);
        }
    }
}
