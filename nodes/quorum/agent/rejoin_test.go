package main

import (
	"testing"
	"time"
)

func TestRejoinWaitsForAllPeersAndANewBlock(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(1000+second, 0) }
	var node rejoin
	steps := []struct {
		now, head    int64
		missingPeers int
		isReady      bool
	}{
		{now: 0, head: 0, missingPeers: 2},
		{now: 2, head: -5},
		{now: 3, head: 3, isReady: true},
		{now: 9, head: 3, missingPeers: 4, isReady: true}, // A later partition does not make the node unready.
	}
	for _, step := range steps {
		if err := node.check(at(step.now), step.missingPeers, at(step.head)); (err == nil) != step.isReady {
			t.Errorf("step %+v: %v", step, err)
		}
	}
}

func TestRejoinEndsWhileAPeerStaysDown(t *testing.T) {
	start := time.Unix(1000, 0)
	var node rejoin
	if node.check(start, 1, start) == nil {
		t.Error("the node was ready without its peer at once")
	}
	if err := node.check(start.Add(rejoinLimit), 1, start); err != nil {
		t.Error(err)
	}
}
