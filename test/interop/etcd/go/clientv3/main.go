// Command clientv3 runs one scenario against a cluster with etcd's own client. It exits 0 if all of etcd's guarantees
// held, and otherwise reports the violations on stderr.
package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

var (
	endpointList = flag.String("endpoints", "", "the URLs of the nodes, with commas between them")
	caFile       = flag.String("cacert", "", "the CA of the nodes")
	certFile     = flag.String("cert", "", "the certificate of the client")
	keyFile      = flag.String("key", "", "its key")
	user         = flag.String("user", "", "NAME:PASSWORD, to log in with")
	reference    = flag.String("reference", "", "the URL of a single etcd with the same history")
	seed         = flag.Uint64("seed", 1, "the seed of the random requests")
	rounds       = flag.Int("rounds", 40, "how many rounds of random requests are made")
	timeout      = flag.Duration("timeout", 100*time.Second, "the time limit of the scenario")
)

var scenarios = map[string]func(){
	"random":         randomRequests,
	"edges":          edgeRequests,
	"large":          largeRequests,
	"many-keys":      manyKeys,
	"lock-services":  lockServices,
	"mutex":          mutex,
	"expiry":         expiry,
	"election":       election,
	"stm":            stm,
	"queue":          queue,
	"namespace":      namespaces,
	"mirror":         mirrored,
	"ordering":       ordered,
	"failover":       failover,
	"lagging":        lagging,
	"require-leader": requireLeader,
	"full-node":      fullNode,
	"soak":           soak,
	"timed-writes":   timedWrites,
	"fleet":          fleet,
	"crowd":          crowd,
	"workloads":      workloads,
	"passwords":      passwords,
}

// ctx expires when the scenario times out, so that any blocked call fails with a stack trace.
var ctx context.Context

func main() {
	log.SetFlags(0)
	flag.Parse()
	play := scenarios[flag.Arg(0)]
	if play == nil || *endpointList == "" {
		log.Fatal("usage: clientv3 --endpoints URLS [flags] SCENARIO")
	}
	var cancel func()
	ctx, cancel = context.WithTimeout(context.Background(), *timeout)
	defer cancel()
	play()
}

func endpoints() []string { return strings.Split(*endpointList, ",") }

func connect(urls ...string) *clientv3.Client { return must(clientv3.New(configFor(urls))) }

func configFor(urls []string) clientv3.Config {
	config := clientv3.Config{Endpoints: urls, Context: ctx, Logger: zap.NewNop()}
	config.Username, config.Password, _ = strings.Cut(*user, ":")
	if strings.HasPrefix(urls[0], "https:") {
		files := transport.TLSInfo{TrustedCAFile: *caFile, CertFile: *certFile, KeyFile: *keyFile}
		config.TLS = must(files.ClientConfig())
	}
	return config
}

// connectEach returns one client per node, each pinned to that node.
func connectEach() (clients []*clientv3.Client) {
	for _, url := range endpoints() {
		clients = append(clients, connect(url))
	}
	return clients
}

var stdin = bufio.NewReader(os.Stdin)

// ask requests a fault from the test and waits for the acknowledgment on stdin.
func ask(fault string) {
	fmt.Println(fault)
	must(stdin.ReadString('\n'))
}

func until(what string, holds func() bool) {
	for !holds() {
		expect(ctx.Err() == nil, "waited in vain for %s", what)
		time.Sleep(10 * time.Millisecond)
	}
}

func expect(holds bool, format string, args ...any) {
	if !holds {
		log.Fatalf("%s\n%s", fmt.Sprintf(format, args...), debug.Stack())
	}
}

func check(err error) { expect(err == nil, "%v", err) }

func must[T any](value T, err error) T {
	check(err)
	return value
}
