/** A virtual machine in QEMU. Its only connection is an SSH port that is forwarded from the host's loopback interface. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type CommandOutcome, execute } from "../support/cli.ts";
import { freePorts } from "../support/ports.ts";
import type { GuestDisk } from "./guest-disk.ts";

export interface Guest {
  /** Runs a shell command as root. */
  run(command: string, options?: { input?: string; onStderr?(text: string): void }): Promise<CommandOutcome>;
  stop(): Promise<void>;
}

const bootTimeoutMs = 600_000;

/**
 * Each switch between processes flushes the emulator's caches, and Kubernetes causes thousands of them per second. This script lets
 * a process run for longer, and combines timers that expire close together. Later commands inherit the timer slack from the SSH server.
 */
const reduceContextSwitches = `set -e
  cd /sys/kernel/debug/sched
  echo NO_WAKEUP_PREEMPTION > features
  echo 20000000 | tee $(ls | grep -Ex '(min_granularity|latency|base_slice)_ns')
  echo 10000000 > /proc/$(systemctl show --property MainPID --value ssh)/timerslack_ns`;

/** Boots the machine, in software emulation if the host has no KVM. */
export async function bootGuest({ disk, kernel, initrd, key }: GuestDisk): Promise<Guest> {
  const [port] = await freePorts(1);
  const console = join(dirname(disk), "console.log");
  const hasVirtualization = /\b(vmx|svm)\b/.test(await readFile("/proc/cpuinfo", "utf8"));
  const options = [
    ...(hasVirtualization ? [["-accel", "kvm"]] : []),
    ["-accel", "tcg,thread=multi"],
    ["-cpu", hasVirtualization ? "max" : "Nehalem", "-smp", "2", "-m", "7168"],
    // The kernel's defenses against speculative execution make each system call flush the emulator's caches.
    ["-kernel", kernel, "-initrd", initrd, "-append", "root=/dev/vda rw console=ttyS0 mitigations=off"],
    ["-drive", `file=${disk},format=raw,if=virtio,cache=unsafe`],
    ["-nic", `user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:${port}-:22`],
    ["-display", "none", "-monitor", "none", "-serial", `file:${console}`],
  ];
  const qemu = spawn("qemu-system-x86_64", options.flat(), { stdio: ["ignore", "inherit", "inherit"] });
  const exited = once(qemu, "exit");
  const settings = ["BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=error"];
  const login = ["-F", "none", "-i", key, "-p", String(port), ...settings.flatMap((one) => ["-o", one])];
  const guest: Guest = {
    run: (command, more) => execute("ssh", [...login, "-o", "ConnectTimeout=60", "root@127.0.0.1", command], more),
    async stop() {
      qemu.kill("SIGKILL");
      await exited;
    },
  };
  let problem = "";
  for (const endMs = Date.now() + bootTimeoutMs; Date.now() < endMs && qemu.exitCode === null; await delay(2_000)) {
    const { code, stderr } = await guest.run(hasVirtualization ? "true" : reduceContextSwitches);
    if (code === 0) return guest;
    problem = stderr;
  }
  await guest.stop();
  throw new Error(`the virtual machine did not start: ${problem}\n${(await readFile(console, "utf8")).slice(-3_000)}`);
}
