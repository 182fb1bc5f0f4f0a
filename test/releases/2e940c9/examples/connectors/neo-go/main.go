// A connector that signs transfers with the Go SDK of Neo, and reads its blocks and state roots.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"sync"
	"time"

	"github.com/nspcc-dev/neo-go/pkg/config/netmode"
	"github.com/nspcc-dev/neo-go/pkg/core/native/nativehashes"
	"github.com/nspcc-dev/neo-go/pkg/core/transaction"
	"github.com/nspcc-dev/neo-go/pkg/neorpc"
	"github.com/nspcc-dev/neo-go/pkg/rpcclient"
	"github.com/nspcc-dev/neo-go/pkg/smartcontract"
	"github.com/nspcc-dev/neo-go/pkg/util"
	"github.com/nspcc-dev/neo-go/pkg/wallet"
)

// The settings that the connector and the genesis must agree on.
const (
	magic           netmode.Magic = 424242
	validUntilBlock               = 86400
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == "setup" {
		setUp()
		return
	}
	Serve(func(first Call) Functions {
		// Each worker pays from its own account.
		payer := must(wallet.NewAccountFromWIF(string(must(os.ReadFile(payerFile(first.Worker))))))
		return Functions{
			"transfer": func(_ context.Context, call Call) Answer { return transfer(payer, call) },
			"head":     head,
			"block":    block,
			"state":    stateRoot,
		}
	})
}

// transfer signs a payment and submits it to the member's mempool. The call's value makes the transaction unique.
func transfer(payer *wallet.Account, call Call) Answer {
	from := payer.ScriptHash()
	script := must(smartcontract.CreateCallWithAssertScript(nativehashes.GasToken, "transfer", from, util.Uint160{1}, 1, call.Value))
	tx := transaction.New(script, 11_000_000)
	tx.NetworkFee = 2_000_000
	tx.ValidUntilBlock = validUntilBlock
	tx.Signers = []transaction.Signer{{Account: from, Scopes: transaction.CalledByEntry}}
	check(payer.SignTx(magic, tx))
	_, err := clientOf(call).SendRawTransaction(tx)
	answer := answerOf("accepted", err)
	// With the ID, the driver also finds a transaction that was included although its call failed.
	answer["transaction"] = tx.Hash().StringLE()
	answer["sender"] = payer.Address
	return answer
}

func head(_ context.Context, call Call) Answer {
	count, err := clientOf(call).GetBlockCount()
	return answerOf(count-1, err)
}

func block(_ context.Context, call Call) Answer {
	found, err := clientOf(call).GetBlockByIndex(uint32(call.Height))
	if errors.Is(err, neorpc.ErrUnknownHeight) || errors.Is(err, neorpc.ErrUnknownBlock) {
		return Answer{"result": nil}
	}
	if err != nil {
		return answerOf(nil, err)
	}
	ids := []string{}
	for _, tx := range found.Transactions {
		ids = append(ids, tx.Hash().StringLE())
	}
	return Answer{"result": map[string]any{"hash": found.Hash(), "parent": found.PrevHash, "transactions": ids}}
}

func stateRoot(_ context.Context, call Call) Answer {
	root, err := clientOf(call).GetStateRootByHeight(uint32(call.Height))
	if errors.Is(err, neorpc.ErrUnknownStateRoot) {
		return Answer{"result": nil}
	}
	if err != nil {
		return answerOf(nil, err)
	}
	return Answer{"result": root.Root.StringLE()}
}

// answerOf reports that a call had no effect if no connection was made, so that the driver tries another member.
func answerOf(result any, err error) Answer {
	var failure *net.OpError
	switch {
	case err == nil:
		return Answer{"result": result}
	case errors.As(err, &failure) && failure.Op == "dial":
		return Answer{"error": err.Error(), "code": "unreachable", "noEffect": true}
	default:
		return Answer{"error": err.Error(), "code": "rpc_error"}
	}
}

var clients sync.Map

// clientOf returns the client of the called member. The SDK cannot cancel a request, so requests have a timeout.
func clientOf(call Call) *rpcclient.Client {
	address := fmt.Sprintf("http://%s:%d", call.Member.Host, call.Member.Port)
	if known, ok := clients.Load(address); ok {
		return known.(*rpcclient.Client)
	}
	options := rpcclient.Options{DialTimeout: time.Second, RequestTimeout: 4 * time.Second}
	client := must(rpcclient.New(context.Background(), address, options))
	// A member that is down cannot initialize its client, so the next call tries again.
	if client.Init() == nil {
		clients.Store(address, client)
	}
	return client
}

// check ends the program after an error that is not the network's. The run is then invalid, and keeps the log.
func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[Value any](value Value, err error) Value {
	check(err)
	return value
}
