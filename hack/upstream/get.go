// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
)

var (
	errUnreachable = errors.New("the publisher is unreachable")
	errFormat      = errors.New("unknown format")
)

// maxResponse limits the memory that a response can take. A longer one fails to decode.
const maxResponse = 32 << 20

// get decodes the JSON document at a URL. net/http drops the Authorization header if it is redirected
// to another domain.
func (p publishers) get(ctx context.Context, url string, header http.Header, document any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return fmt.Errorf("building the request: %w", err)
	}
	maps.Copy(request.Header, header)
	// Paper requires the program's name and a contact (PaperMC/docs fc3507e5, "Downloads Service").
	request.Header.Set("User-Agent", "spawnery-upstream ("+p.contact+")")

	response, err := p.client.Do(request)
	if err != nil {
		// A server has responded if its certificate is invalid, or if it redirects in a loop.
		if _, invalid := errors.AsType[*tls.CertificateVerificationError](err); invalid || response != nil {
			return err
		}
		return fmt.Errorf("%w: %w", errUnreachable, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("reading %s: HTTP %s", url, response.Status)
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return fmt.Errorf("%w: reading %s: %w", errUnreachable, url, err)
	}
	if err := json.Unmarshal(body, document); err != nil {
		return fmt.Errorf("%w: decoding %s: %w", errFormat, url, err)
	}
	return nil
}
