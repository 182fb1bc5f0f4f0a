// A connector that calls etcd with its official client: gRPC with mutual TLS.
package main

import (
	"context"
	"fmt"
	"log"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"
)

// The setup command has written these files.
var certificates = transport.TLSInfo{
	TrustedCAFile: "/setup/shared/ca.crt",
	CertFile:      "/setup/shared/client.crt",
	KeyFile:       "/setup/shared/client.key",
}

func main() {
	Serve(func(Call) Functions {
		return Functions{"put": withClient(put), "get": withClient(get), "status": withClient(memberStatus)}
	})
}

func put(ctx context.Context, client *clientv3.Client, call Call) (any, error) {
	_, err := client.Put(ctx, call.Key, call.Value)
	return "ok", err
}

// get returns nil for a key without a value.
func get(ctx context.Context, client *clientv3.Client, call Call) (any, error) {
	response, err := client.Get(ctx, call.Key)
	if err != nil || len(response.Kvs) == 0 {
		return nil, err
	}
	return string(response.Kvs[0].Value), nil
}

func memberStatus(ctx context.Context, client *clientv3.Client, _ Call) (any, error) {
	response, err := etcdserverpb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{})
	if err != nil {
		return nil, err
	}
	return map[string]uint64{"id": response.Header.MemberId, "leader": response.Leader}, nil
}

// withClient gives a function the client of the called member, and turns its error into an answer.
func withClient(function func(context.Context, *clientv3.Client, Call) (any, error)) func(context.Context, Call) Answer {
	return func(ctx context.Context, call Call) Answer {
		client := clientOf(call)
		if client.ActiveConnection().GetState() == connectivity.TransientFailure {
			// Nothing was sent, so the driver may try another member.
			return Answer{"error": "the member is unreachable", "code": "unreachable", "noEffect": true}
		}
		result, err := function(ctx, client, call)
		if err != nil {
			return Answer{"error": err.Error(), "code": status.Code(err).String()}
		}
		return Answer{"result": result}
	}
}

var clients = map[string]*clientv3.Client{}
var clientsLock sync.Mutex

// clientOf returns a client that knows only the called member, because the driver decides where a call goes.
func clientOf(call Call) *clientv3.Client {
	address := fmt.Sprintf("https://%s:%d", call.Member.Host, call.Member.Port)
	clientsLock.Lock()
	defer clientsLock.Unlock()
	if clients[address] == nil {
		// By default, gRPC waits up to two minutes between attempts to connect, which would look like a slow recovery.
		reconnect := grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 250 * time.Millisecond, Multiplier: 1, MaxDelay: time.Second},
			MinConnectTimeout: 2 * time.Second,
		}
		clients[address] = must(clientv3.New(clientv3.Config{
			Endpoints:   []string{address},
			TLS:         must(certificates.ClientConfig()),
			DialOptions: []grpc.DialOption{grpc.WithConnectParams(reconnect)},
			Logger:      zap.NewNop(),
		}))
	}
	return clients[address]
}

// must ends the program after an error that is not the network's. The run is then invalid, and keeps the log.
func must[Value any](value Value, err error) Value {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
