// SPDX-License-Identifier: Apache-2.0

package luckperms

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"syscall"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
)

// The errors of this package appear in logs and in the ProxyGroup's status. They therefore wrap no
// error that could quote the Secret or a response.
var (
	errSecretChanged = errors.New("the Secret for LuckPerms has changed")
	errNotConnected  = errors.New("the proxy is not connected to LuckPerms")
	errBusy          = errors.New("too many requests to LuckPerms are waiting")
	errTimeout       = fmt.Errorf("no answer within %s", requestTimeout)
	errTooLarge      = fmt.Errorf("an answer is larger than %d KiB", maxResponse>>10)
	errMalformed     = errors.New("a response is not in the format of the LuckPerms REST API")
	errNoStream      = errors.New("the answer is not an event stream")
	errSilent        = fmt.Errorf("no ping for %s", maxSilence)
	errStreamEnded   = errors.New("the stream has ended")
)

// secretError describes what is wrong with the Secret.
type secretError string

func (e secretError) Error() string { return string(e) }

// statusError is an HTTP status other than 200.
type statusError int

func (e statusError) Error() string {
	if e >= http.StatusMultipleChoices && e < http.StatusBadRequest {
		return fmt.Sprintf("HTTP status %d, a redirect, which the proxies do not follow", int(e))
	}
	return fmt.Sprintf("HTTP status %d", int(e))
}

func isNotFound(err error) bool { return errors.Is(err, statusError(http.StatusNotFound)) }

func isKeyRefused(err error) bool {
	return errors.Is(err, statusError(http.StatusUnauthorized)) || errors.Is(err, statusError(http.StatusForbidden))
}

// stateOf returns the state after a connection has ended with err.
func stateOf(err error) agentv1alpha1.LuckPermsState {
	if _, ok := errors.AsType[secretError](err); ok {
		return agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_SECRET_INVALID
	}
	if isKeyRefused(err) {
		return agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_KEY_REFUSED
	}
	return agentv1alpha1.LuckPermsState_LUCK_PERMS_STATE_UNREACHABLE
}

// describe replaces an error of a request under ctx with a fixed text.
func describe(ctx context.Context, err error) error {
	_, dns := errors.AsType[*net.DNSError](err)
	_, certificate := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case dns:
		return errors.New("the host name cannot be resolved")
	case certificate:
		return errors.New("the TLS certificate is not trusted")
	case errors.Is(err, http.ErrSchemeMismatch):
		return errors.New("the URL starts with https, but the server speaks plain HTTP")
	case errors.Is(err, syscall.ECONNREFUSED):
		return errors.New("connection refused")
	}
	return errors.New("the connection failed")
}
