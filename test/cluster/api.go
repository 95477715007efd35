// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// apiClient reads the state of the cluster. It replaces kubectl, which is too slow for polling.
type apiClient struct {
	client *http.Client
	server string
}

func newAPIClient(pki, server string) (*apiClient, error) {
	cert, err := tls.LoadX509KeyPair(filepath.Join(pki, "admin.crt"), filepath.Join(pki, "admin.key"))
	if err != nil {
		return nil, err
	}
	ca, err := os.ReadFile(filepath.Join(pki, "ca.crt"))
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca)
	transport := &http.Transport{TLSClientConfig: &tls.Config{Certificates: []tls.Certificate{cert}, RootCAs: roots, MinVersion: tls.VersionTLS13}}
	return &apiClient{client: &http.Client{Transport: transport, Timeout: 30 * time.Second}, server: server}, nil
}

// get requests a path. It decodes the response into object, unless that is nil.
func (a *apiClient) get(ctx context.Context, path string, object any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, a.server+path, http.NoBody)
	if err != nil {
		return err
	}
	response, err := a.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("GET %s: %s", path, response.Status)
	case object == nil:
		return nil
	}
	return json.Unmarshal(body, object)
}

// ready returns an error unless the API server is ready.
func (a *apiClient) ready(ctx context.Context) error { return a.get(ctx, "/readyz", nil) }

// nodesReady returns an error unless the first count nodes are ready.
func (a *apiClient) nodesReady(ctx context.Context, count int) error {
	type condition struct{ Type, Status, Message string }
	for i := range count {
		name := nodeName(i + 1)
		var object struct {
			Status struct{ Conditions []condition }
		}
		if err := a.get(ctx, "/api/v1/nodes/"+name, &object); err != nil {
			return fmt.Errorf("%s is not registered: %w", name, err)
		}
		var ready condition
		for _, c := range object.Status.Conditions {
			if c.Type == "Ready" {
				ready = c
			}
		}
		if ready.Status != "True" {
			return fmt.Errorf("%s is not ready: %s", name, ready.Message)
		}
	}
	return nil
}

// available returns an error unless a Deployment in kube-system has an available pod.
func (a *apiClient) available(ctx context.Context, name string) error {
	var object struct {
		Status struct{ AvailableReplicas int }
	}
	if err := a.get(ctx, "/apis/apps/v1/namespaces/kube-system/deployments/"+name, &object); err != nil {
		return err
	}
	if object.Status.AvailableReplicas == 0 {
		return fmt.Errorf("%s has no available pod", name)
	}
	return nil
}

// warning is an event of the type Warning.
type warning struct {
	InvolvedObject  struct{ Name string }
	Reason, Message string
	Count           int
}

// warnings returns the warnings in kube-system, or nil if the request fails.
func (a *apiClient) warnings(ctx context.Context) []warning {
	var list struct{ Items []warning }
	if err := a.get(ctx, "/api/v1/namespaces/kube-system/events?fieldSelector=type%3DWarning", &list); err != nil {
		return nil
	}
	return list.Items
}
