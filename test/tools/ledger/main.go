// Command ledger is an HTTP server with planted bugs, for the tests of logs and captures.
package main

import (
	"bufio"
	"fmt"
	"log"
	"math/rand"
	"net/http"
	"os"
	"sync"
	"time"
)

// bug is "deadlock" or "crash". The linker sets it, so that the experiment file does not reveal it.
var bug string

const (
	checkpointAfter = 40
	rebuildLogBytes = 200_000_000
	rebuildMarker   = "/data/rebuilding"
)

type ledger struct {
	accounts  sync.Mutex
	journal   sync.Mutex
	transfers int
	pages     []int
}

func (l *ledger) transfer(response http.ResponseWriter, _ *http.Request) {
	l.accounts.Lock()
	defer l.accounts.Unlock()
	l.appendToJournal()
	fmt.Fprintln(response, l.transfers)
}

func (l *ledger) appendToJournal() {
	l.journal.Lock()
	defer l.journal.Unlock()
	l.transfers++
	log.Printf("applied transfer %d", l.transfers)
	if l.transfers == checkpointAfter {
		go l.checkpoint()
	}
}

// checkpoint takes the two locks in the opposite order of transfer.
func (l *ledger) checkpoint() {
	if bug == "crash" {
		l.rebuildIndex()
	}
	l.journal.Lock()
	defer l.journal.Unlock()
	time.Sleep(time.Second)
	l.snapshotAccounts()
}

func (l *ledger) snapshotAccounts() {
	l.accounts.Lock()
	defer l.accounts.Unlock()
	log.Printf("saved %d transfers", l.transfers)
}

// rebuildIndex floods the log at up to 20 MB/s and then panics. Its marker makes every later start fail.
func (l *ledger) rebuildIndex() {
	if err := os.WriteFile(rebuildMarker, []byte("started\n"), 0o600); err != nil {
		log.Fatal(err)
	}
	output := bufio.NewWriter(os.Stderr)
	entry := 0
	for written := 0; written < rebuildLogBytes; entry++ {
		length, _ := fmt.Fprintf(output, "DEBUG indexed entry=%d key=%064x value=%096x\n", entry, rand.Uint64(), rand.Uint64())
		written += length
		if entry%1000 == 0 {
			time.Sleep(10 * time.Millisecond)
		}
	}
	if err := output.Flush(); err != nil {
		log.Fatal(err)
	}
	l.pages[entry/1000] = entry
}

func main() {
	log.Print("ledger 1.0 is starting")
	if _, err := os.Stat(rebuildMarker); err == nil {
		log.Fatal("cannot open the database: the index is incomplete")
	}
	server := &ledger{pages: make([]int, 512)}
	http.HandleFunc("/transfer", server.transfer)
	log.Fatal(http.ListenAndServe(":8080", nil))
}
