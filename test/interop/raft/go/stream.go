package main

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

// raftByte is the first byte of a Raft connection. mökv treats other connections on the port as gRPC.
const raftByte = 1

const firstByteTimeout = 5 * time.Second

// stream is a raft.StreamLayer over TCP that sends raftByte and then uses mutual TLS or plaintext.
type stream struct {
	net.Listener
	client, server *tls.Config
}

func listenStream(o options) (*stream, error) {
	listener, err := net.Listen("tcp", o.addr)
	if err != nil {
		return nil, err
	}
	if o.certFile == "" {
		return &stream{Listener: listener}, nil
	}
	certificate, err := tls.LoadX509KeyPair(o.certFile, o.keyFile)
	if err != nil {
		return nil, err
	}
	pem, err := os.ReadFile(o.caFile)
	if err != nil {
		return nil, err
	}
	authority := x509.NewCertPool()
	if !authority.AppendCertsFromPEM(pem) {
		return nil, errors.New("no certificate in " + o.caFile)
	}
	certificates := []tls.Certificate{certificate}
	return &stream{
		Listener: listener,
		client:   &tls.Config{Certificates: certificates, RootCAs: authority, ServerName: o.serverName},
		server: &tls.Config{
			Certificates: certificates,
			ClientCAs:    authority,
			ClientAuth:   tls.RequireAndVerifyClientCert,
		},
	}, nil
}

func (s *stream) Dial(address raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: timeout}).Dial("tcp", string(address))
	if err != nil {
		return nil, err
	}
	if _, err := conn.Write([]byte{raftByte}); err != nil {
		conn.Close()
		return nil, err
	}
	if s.client == nil {
		return conn, nil
	}
	host, _, err := net.SplitHostPort(string(address))
	if err != nil {
		conn.Close()
		return nil, err
	}
	config := s.client.Clone()
	config.ServerName = cmp.Or(config.ServerName, host)
	return tls.Client(conn, config), nil
}

func (s *stream) Accept() (net.Conn, error) {
	for {
		conn, err := s.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if err := takeRaftByte(conn); err != nil {
			fmt.Fprintln(os.Stderr, "connection refused:", err)
			conn.Close()
			continue
		}
		if s.server == nil {
			return conn, nil
		}
		return tls.Server(conn, s.server), nil
	}
}

func takeRaftByte(conn net.Conn) error {
	if err := conn.SetReadDeadline(time.Now().Add(firstByteTimeout)); err != nil {
		return err
	}
	first := make([]byte, 1)
	if _, err := conn.Read(first); err != nil {
		return err
	}
	if first[0] != raftByte {
		return fmt.Errorf("first byte is %d", first[0])
	}
	return conn.SetReadDeadline(time.Time{})
}
