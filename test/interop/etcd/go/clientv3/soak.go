package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc/connectivity"
)

// releases maps a request ID to the function that cancels its watch or releases its lock.
var releases sync.Map

// soak is the clientv3 driver for the soak test. See test/interop/soak/client-process.ts for the protocol.
func soak() {
	client := connectPatiently()
	for {
		line, err := stdin.ReadString('\n')
		if err != nil {
			return
		}
		words := strings.Fields(line)
		go func() {
			if err := obey(client, words[0], words[1], words[2:]); err != nil {
				fmt.Println(words[0], "error", err)
			}
		}()
	}
}

func connectPatiently() *clientv3.Client {
	config := configFor(endpoints())
	// The dial timeout also limits how long a session waits for its first keep-alive.
	config.DialTimeout = time.Minute
	client := must(clientv3.New(config))
	go reportReconnect(client)
	return client
}

// clientv3 reopens streams silently, so only the connection state reveals an interruption.
func reportReconnect(client *clientv3.Client) {
	connection := client.ActiveConnection()
	for state := connection.GetState(); state != connectivity.Ready; state = connection.GetState() {
		connection.WaitForStateChange(ctx, state)
	}
	connection.WaitForStateChange(ctx, connectivity.Ready)
	fmt.Println("0 error the connection has ended")
}

func obey(client *clientv3.Client, id, command string, args []string) error {
	switch command {
	case "put":
		answer, err := client.Put(ctx, args[0], strings.Repeat("x", number(args[1])))
		if err == nil {
			fmt.Println(id, "ok", answer.Header.Revision)
		}
		return err
	case "watch":
		return follow(client, id, args[0], 0)
	case "slow-watch":
		return follow(connectPatiently(), id, args[0], time.Duration(number(args[1]))*time.Second)
	case "register":
		return inSession(client, id, number(args[1]), func(session *concurrency.Session) error {
			_, err := client.Put(ctx, args[0], "", clientv3.WithLease(session.Lease()))
			return err
		})
	case "lock":
		return inSession(client, id, number(args[1]), func(session *concurrency.Session) error {
			return concurrency.NewMutex(session, args[0]).Lock(ctx)
		})
	case "release":
		release, _ := releases.LoadAndDelete(args[0])
		err := release.(func() error)()
		if err == nil {
			fmt.Println(id, "ok")
		}
		return err
	}
	return fmt.Errorf("there is no command %q", command)
}

func follow(client *clientv3.Client, id, key string, pause time.Duration) error {
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	releases.Store(id, func() error { cancel(); return nil })
	for response := range client.Watch(watching, key, clientv3.WithCreatedNotify()) {
		if err := response.Err(); err != nil {
			return err
		}
		if response.Created {
			fmt.Println(id, "ok")
		}
		for _, event := range response.Events {
			fmt.Println(id, "event", event.Kv.ModRevision)
			time.Sleep(pause)
			pause = 0
		}
	}
	if watching.Err() == nil {
		return errors.New("the watch has ended")
	}
	return nil
}

// inSession calls `take` with a new session, and keeps the session alive until it is released.
func inSession(client *clientv3.Client, id string, ttl int, take func(*concurrency.Session) error) error {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttl))
	if err != nil {
		return err
	}
	if err := take(session); err != nil {
		return err
	}
	releases.Store(id, session.Close)
	fmt.Println(id, "ok")
	<-session.Done()
	if _, isWanted := releases.Load(id); isWanted {
		return errors.New("the session has ended")
	}
	return nil
}

func number(word string) int { return must(strconv.Atoi(word)) }
