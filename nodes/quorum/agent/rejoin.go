package main

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// rejoinLimit is the longest wait for a rejoin. Other members may be down, and the chain may have stopped.
const rejoinLimit = 20 * time.Second

// rejoin keeps a node unready after its start until it takes part in consensus again. Otherwise, a rolling restart would
// stop the next validator while this one is still catching up.
type rejoin struct {
	mutex sync.Mutex
	// firstAt is the time of the first check, and connectedAt is the time when the node first had all its peers.
	firstAt, connectedAt time.Time
	done                 bool
}

// check returns nil once the node has had all its peers, and has received a block that was made after that.
func (r *rejoin) check(now time.Time, missingPeers int, headAt time.Time) error {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.firstAt.IsZero() {
		r.firstAt = now
	}
	if r.connectedAt.IsZero() && missingPeers <= 0 {
		r.connectedAt = now
	}
	// A block's time is in whole seconds.
	hasNewBlock := !r.connectedAt.IsZero() && !headAt.Before(r.connectedAt.Truncate(time.Second))
	r.done = r.done || hasNewBlock || now.Sub(r.firstAt) >= rejoinLimit
	switch {
	case r.done:
		return nil
	case r.connectedAt.IsZero():
		return fmt.Errorf("the node is not connected to %d of its peers yet", missingPeers)
	default:
		return errors.New("the node has not caught up yet")
	}
}
