package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/rpc"
)

const careEvery = 3 * time.Second

// caretaker keeps a running node's peers and, through its vote, the network's validators as the document says.
type caretaker struct {
	settings *settings
	// added is the URL each peer was last added by.
	added map[string]string
	// proposed is what geth was last told of an address: that it is to be a validator, or not.
	proposed map[common.Address]bool
	// awaySince is when members of raft that have left the network were first missed, by number.
	awaySince map[int]time.Time
	last      string
	rejoin    rejoin
}

// call asks the node's own geth.
func (c *caretaker) call(ctx context.Context, result any, method string, args ...any) error {
	return call(ctx, c.settings.inRun("geth.ipc"), result, method, args...)
}

// call asks geth at a URL, or over its socket.
func call(ctx context.Context, place string, result any, method string, args ...any) error {
	conn, err := rpc.DialContext(ctx, place)
	if err != nil {
		return fmt.Errorf("geth does not answer yet: %w", err)
	}
	defer conn.Close()
	if err := conn.CallContext(ctx, result, method, args...); err != nil {
		return fmt.Errorf("%s: %w", method, err)
	}
	return nil
}

func (c *caretaker) run(ctx context.Context) {
	for {
		if err := c.care(ctx); err != nil && ctx.Err() == nil {
			c.say(err.Error())
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(careEvery):
		}
	}
}

// say logs what is new.
func (c *caretaker) say(text string) {
	if text != c.last {
		log.Print(text)
	}
	c.last = text
}

func (c *caretaker) care(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	n, err := readNetwork(c.settings.networkFile)
	if err != nil {
		return err
	}
	if n.Consensus == "raft" {
		return c.dismiss(ctx, n) // who joins raft tells the others itself
	}
	return errors.Join(c.connect(ctx, n), c.seal(ctx, n), c.vote(ctx, n))
}

// connect adds every member this node has no connection with, at the address its name has now.
func (c *caretaker) connect(ctx context.Context, n *network) error {
	connected, err := c.peers(ctx)
	if err != nil {
		return err
	}
	for _, m := range n.peersOf(c.settings.ordinal) {
		if slices.Contains(connected, m.PublicKey) {
			continue
		}
		address, err := lookUp(ctx, m.Host)
		if err != nil {
			continue // it has no pod now
		}
		url, before := n.enode(m, address), c.added[m.PublicKey]
		if before == url {
			continue // geth goes on dialling it
		}
		if before != "" {
			if err := c.call(ctx, nil, "admin_removePeer", before); err != nil {
				return err
			}
		}
		if err := c.call(ctx, nil, "admin_addPeer", url); err != nil {
			return err
		}
		c.added[m.PublicKey] = url
	}
	return nil
}

// peers are the public keys of connected nodes.
func (c *caretaker) peers(ctx context.Context) ([]string, error) {
	var peers []struct{ Enode string }
	err := c.call(ctx, &peers, "admin_peers")
	keys := []string{}
	for _, p := range peers {
		key, _, _ := strings.Cut(strings.TrimPrefix(p.Enode, "enode://"), "@")
		keys = append(keys, key)
	}
	return keys, err
}

// seal has a node that became a validator take part in making blocks; those that are from the start do by a flag.
func (c *caretaker) seal(ctx context.Context, n *network) error {
	own := n.member(c.settings.ordinal)
	if own == nil || !own.Validator {
		return nil
	}
	var mining bool
	if err := c.call(ctx, &mining, "eth_mining"); err != nil || mining {
		return err
	}
	if n.Client == "geth" {
		return c.call(ctx, nil, "miner_start")
	}
	return c.call(ctx, nil, "miner_start", 1) // the number of threads
}

// vote proposes to geth what the document says of each address that is or was a validator or a member. Of its proposals a
// validator casts those that would change something; a majority decides.
func (c *caretaker) vote(ctx context.Context, n *network) error {
	list := map[string]string{"istanbul": "istanbul_getValidators", "clique": "clique_getSigners"}[n.api()]
	var current []common.Address
	if err := c.call(ctx, &current, list, nil); err != nil {
		return err
	}
	for address, in := range c.proposals(n, current) {
		if before, known := c.proposed[address]; known && before == in {
			continue
		}
		if in != slices.Contains(current, address) {
			log.Printf("votes: validator %s in: %t", address, in)
		}
		if err := c.call(ctx, nil, n.api()+"_propose", address, in); err != nil {
			return err
		}
		c.proposed[address] = in
	}
	return nil
}

// proposals are what the document says now of all addresses, those that have left the network included.
func (c *caretaker) proposals(n *network, current []common.Address) map[common.Address]bool {
	wanted := map[common.Address]bool{}
	for address := range c.proposed {
		wanted[address] = false
	}
	for _, address := range current {
		wanted[address] = false
	}
	for _, m := range n.Members {
		wanted[m.Address] = m.Validator
	}
	return wanted
}

// ready tells whether the node serves: it answers, has a peer if there are others, and has seen a block; with raft,
// which makes none without need, it knows the leader.
func (c *caretaker) ready(ctx context.Context) error {
	n, err := readNetwork(c.settings.networkFile)
	if err != nil {
		return err
	}
	if n.Consensus == "raft" {
		var leader string
		if err := c.call(ctx, &leader, "raft_leader"); err != nil {
			return err
		}
		if leader == "" {
			return errors.New("no leader is known")
		}
		return nil
	}
	peers, err := c.peers(ctx)
	if err != nil {
		return err
	}
	if len(n.Members) > 1 && len(peers) == 0 {
		return errors.New("there is no peer yet")
	}
	var head struct{ Number, Timestamp hexutil.Uint64 }
	if err := c.call(ctx, &head, "eth_getBlockByNumber", "latest", false); err != nil {
		return err
	}
	missingPeers := len(n.peersOf(c.settings.ordinal)) - len(peers)
	rejoinErr := c.rejoin.check(time.Now(), missingPeers, time.Unix(int64(head.Timestamp), 0))
	if head.Number == 0 {
		return errors.New("no block has been seen yet")
	}
	return rejoinErr
}
