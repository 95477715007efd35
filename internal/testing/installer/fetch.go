// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"time"
)

// statusError is an answer without success (http/FailedRequestException.java).
type statusError struct {
	url, activity string
	status        int
}

func (e statusError) Error() string {
	return fmt.Sprintf("HTTP request of %s failed with %d %s: %s", e.url, e.status, http.StatusText(e.status), e.activity)
}

func isNotFound(err error) bool {
	failure, ok := errors.AsType[statusError](err)
	return ok && failure.status == http.StatusNotFound
}

// The texts of these errors are those of the Java exceptions.
var (
	errTimeout = errors.New("io.netty.handler.timeout.ReadTimeoutException")
	errRefused = errors.New("java.net.ConnectException: Connection refused")
	errCut     = errors.New("reactor.netty.http.client.PrematureCloseException: Connection prematurely closed DURING response")
)

// client keeps no connection, and ignores the variables for proxies.
var client = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// fetch returns the headers and the body of a successful answer. It repeats a cut download three times (http/FetchBuilderBase.java).
func (i Installer) fetch(ctx context.Context, method, url, activity string) (http.Header, []byte, error) {
	for attempt := 1; ; attempt++ {
		header, body, err := i.fetchOnce(ctx, method, url, activity)
		if !errors.Is(err, errCut) || attempt > 3 {
			return header, body, err
		}
		i.log(levelWarn, "HTTP transport failed with PrematureCloseException; retrying (attempt %d)", attempt)
	}
}

func (i Installer) fetchOnce(ctx context.Context, method, url, activity string) (http.Header, []byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, cmp.Or(i.Timeout, 30*time.Second), errTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return nil, nil, invalidParameter(err.Error())
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, nil, transportError(ctx, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, nil, statusError{url, activity, response.StatusCode}
	}
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, nil, transportError(ctx, err)
	}
	return response.Header, body, nil
}

func transportError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if failure, ok := errors.AsType[*net.OpError](err); ok && failure.Op == "dial" {
		return fmt.Errorf("reactor.core.Exceptions$ReactiveException: %w", errRefused)
	}
	return fmt.Errorf("reactor.core.Exceptions$ReactiveException: %w", errCut)
}

func (i Installer) fetchJSON(ctx context.Context, path string, value any) error {
	_, body, err := i.fetch(ctx, http.MethodGet, i.Services+path, "Fetching object content")
	if err != nil {
		return err
	}
	return json.Unmarshal(body, value)
}

// downloadMissing does not look at a file that exists, and leaves no part of a file (http/SpecificFileFetchBuilder.java).
func (i Installer) downloadMissing(ctx context.Context, url, path string) error {
	if exists(path) {
		return nil
	}
	_, body, err := i.fetch(ctx, http.MethodGet, url, "Trying to retrieve file")
	if err != nil {
		return err
	}
	i.log(levelInfo, "Downloaded %s", path)
	return store(path, body)
}

// paperMC is the default of --base-url. The services answer in its place.
const paperMC = "https://fill.papermc.io"

// get follows get/GetCommand.java for one URL and an output file.
func (i Installer) get(ctx context.Context, args []string) error {
	i.Timeout = cmp.Or(i.Timeout, 5*time.Second)
	flags := newFlags()
	output := flags.StringP("output", "o", "", "")
	if err := parse(flags, args); err != nil {
		return err
	}
	if *output == "" || flags.NArg() != 1 {
		return invalid("the imitation needs -o FILE and one URL")
	}
	_, body, err := i.fetch(ctx, http.MethodGet, strings.Replace(flags.Arg(0), paperMC, i.Services, 1), "Trying to retrieve file")
	if err != nil {
		return err
	}
	return store(*output, body)
}

func store(path string, content []byte) error {
	if err := os.WriteFile(path+".download", content, 0o666); err != nil {
		return err
	}
	return os.Rename(path+".download", path)
}
