// SPDX-License-Identifier: Apache-2.0

package downloads

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
)

func (s *Services) routeControl() {
	s.mux.HandleFunc("GET /control/requests", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, append([]Request{}, s.Requests()...)) })
	s.mux.HandleFunc("POST /control/releases", handleJSON(s.Publish))
	s.mux.HandleFunc("POST /control/fault", handleJSON(func(fault Fault) Fault {
		s.Fail(fault)
		return fault
	}))
}

func handleJSON[T any](apply func(T) T) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var value T
		decoder := json.NewDecoder(r.Body)
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&value); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		writeJSON(w, apply(value))
	}
}

// Control calls the methods of Services that run in another process.
type Control struct{ URL string }

// Publish calls Services.Publish.
func (c Control) Publish(ctx context.Context, release Release) (Release, error) {
	return call[Release](ctx, http.MethodPost, c.URL+"/control/releases", jsonOf(release))
}

// Fail calls Services.Fail.
func (c Control) Fail(ctx context.Context, fault Fault) error {
	_, err := call[Fault](ctx, http.MethodPost, c.URL+"/control/fault", jsonOf(fault))
	return err
}

// Requests calls Services.Requests.
func (c Control) Requests(ctx context.Context) ([]Request, error) {
	return call[[]Request](ctx, http.MethodGet, c.URL+"/control/requests", nil)
}

func call[T any](ctx context.Context, method, url string, body []byte) (T, error) {
	var result T
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return result, err
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return result, fmt.Errorf("calling %s: %w", url, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return result, fmt.Errorf("calling %s: %s", url, response.Status)
	}
	err = json.NewDecoder(response.Body).Decode(&result)
	return result, err
}
