//go:build tools

// Package http2 imports h2spec to keep its dependencies in go.mod.
package http2

import _ "github.com/summerwind/h2spec/cmd/h2spec"
