package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"sync"
)

// Call is a message from the driver. Orrery's docs/guides/connectors.md specifies the protocol.
type Call struct {
	Protocol, Worker, Workers int // in the first message only
	ID, Cancel                int
	Call, Key, Value          string
	Height                    uint64
	Member                    struct {
		Host          string
		Port, Ordinal int
		Ports         map[string]int
	}
}

// Answer has a "result" or an "error", and optionally "code", "noEffect", "transaction" and "sender".
type Answer map[string]any

// Functions are called concurrently, and must return soon after their context is canceled.
type Functions map[string]func(context.Context, Call) Answer

// Serve answers calls until the driver closes the standard input. It calls start once, with the driver's first message.
func Serve(start func(Call) Functions) {
	var functions Functions
	var running sync.Map
	input := json.NewDecoder(os.Stdin)
	for call := (Call{}); input.Decode(&call) == nil; call = (Call{}) {
		if call.Protocol != 0 {
			functions = start(call)
			os.Stdout.WriteString(`{"protocol":1}` + "\n")
		} else if cancel, ok := running.Load(call.Cancel); ok {
			cancel.(context.CancelFunc)()
		} else if call.ID != 0 {
			ctx, cancel := context.WithCancel(context.Background())
			running.Store(call.ID, cancel)
			go func() {
				defer cancel()
				defer running.Delete(call.ID)
				answer := Answer{"error": "unknown function", "code": "unknown_function"}
				if function, ok := functions[call.Call]; ok {
					answer = function(ctx, call)
				}
				answer["id"] = call.ID
				if err := json.NewEncoder(os.Stdout).Encode(answer); err != nil { // A file serializes concurrent writes.
					log.Fatal(err)
				}
			}()
		}
	}
}
