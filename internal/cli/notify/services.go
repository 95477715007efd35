// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// requestTimeout limits each request, to a service and to the API server.
const requestTimeout = 10 * time.Second

// service is a kind of destination. Each needs one HTTP request. The library shoutrrr cannot turn
// Discord's mentions off, and honours Retry-After for no other service (nicholas-fedor/shoutrrr 94c7710a).
type service struct {
	variable string
	// body returns a string for plain text, or a value for JSON. It is nil for the heartbeat, which is a GET.
	body      func(message) any
	query     map[string]string
	userAgent string
	// finalNotFound is true if the service forbids another request after a 404.
	finalNotFound bool
}

var services = []service{
	{
		// discord/discord-api-docs c98d64bc: "Execute Webhook", "Rate Limits" and "User Agent". Without wait,
		// a message that is not saved returns no error.
		variable: "SPAWNERY_DISCORD_URL", query: map[string]string{"wait": "true"}, finalNotFound: true,
		userAgent: "DiscordBot (https://github.com/spawnery/spawnery-operator, 1)",
		body: func(m message) any {
			return map[string]any{"content": m.Text, "allowed_mentions": map[string]any{"parse": []string{}}}
		},
	},
	// slackapi/node-slack-sdk 4322e14f, packages/webhook.
	{variable: "SPAWNERY_SLACK_URL", body: func(m message) any { return map[string]any{"text": m.Text, "link_names": false, "unfurl_links": false} }},
	// binwiederhier/ntfy 81a486ad, docs/publish.md.
	{variable: "SPAWNERY_NTFY_URL", body: func(m message) any { return m.Text }},
	{variable: "SPAWNERY_WEBHOOK_URL", body: func(m message) any { return m }},
	// healthchecks/healthchecks 29b5ec25, templates/docs/http_api.md.
	{variable: "SPAWNERY_HEARTBEAT_URL"},
}

func variableNames() string {
	names := make([]string, len(services))
	for i := range services {
		names[i] = services[i].variable
	}
	return strings.Join(names, ", ")
}

// endpoint is a service with its URL. No error quotes any part of that URL, or the service's answer.
type endpoint struct {
	service
	url    string
	client *http.Client
}

// endpointsOf takes the entries of os.Environ.
func endpointsOf(environment []string) ([]endpoint, error) {
	client, err := clientOf(environment)
	if err != nil {
		return nil, err
	}
	var endpoints []endpoint
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		// A Secret that is made from a file often ends with a line break.
		if value = strings.TrimSpace(value); value == "" || !strings.HasPrefix(name, "SPAWNERY_") || !strings.HasSuffix(name, "_URL") {
			continue
		}
		found, err := parseEndpoint(name, value)
		if err != nil {
			return nil, err
		}
		found.client = client
		endpoints = append(endpoints, found)
	}
	if len(endpoints) == 0 {
		return nil, errors.New("no URL is set; set at least one of these variables or keys of the Secret: " + variableNames())
	}
	return endpoints, nil
}

func parseEndpoint(name, value string) (endpoint, error) {
	at := slices.IndexFunc(services, func(s service) bool { return s.variable == name })
	if at < 0 {
		return endpoint{}, fmt.Errorf("the variable %s is unknown; use one of %s", name, variableNames())
	}
	address, err := url.Parse(value)
	if err != nil || address.Hostname() == "" || address.Scheme != "https" && address.Scheme != "http" {
		return endpoint{}, fmt.Errorf("%s is not a valid URL; copy the whole URL from the service, starting with https:// or http://", name)
	}
	for key, value := range services[at].query {
		query := address.Query()
		query.Set(key, value)
		address.RawQuery = query.Encode()
	}
	return endpoint{service: services[at], url: address.String()}, nil
}

// reply is the zero value if the service did not answer.
type reply struct {
	status int
	header http.Header
}

func (e endpoint) call(ctx context.Context, m message) (reply, error) {
	request, err := e.request(ctx, m)
	if err != nil {
		return reply{}, fmt.Errorf("%s: the request cannot be built; check the URL", e.variable)
	}
	response, err := e.client.Do(request)
	if err != nil {
		return reply{}, fmt.Errorf("%s: %s", e.variable, describeFailure(err))
	}
	defer response.Body.Close()
	answer, remedy := reply{response.StatusCode, response.Header}, "check the URL"
	if answer.status < http.StatusMultipleChoices {
		return answer, nil
	} else if answer.status == http.StatusTooManyRequests || answer.status >= http.StatusInternalServerError {
		remedy = "this is usually temporary"
	}
	return answer, fmt.Errorf("%s: the service answered %d %s; %s", e.variable, answer.status, http.StatusText(answer.status), remedy)
}

func (e endpoint) request(ctx context.Context, m message) (*http.Request, error) {
	if e.body == nil {
		return http.NewRequestWithContext(ctx, http.MethodGet, e.url, nil)
	}
	var body bytes.Buffer
	value, contentType := e.body(m), "application/json"
	if text, plain := value.(string); plain {
		body.WriteString(text)
		contentType = "text/plain; charset=utf-8"
	} else if err := json.NewEncoder(&body).Encode(value); err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, &body)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", contentType)
	if e.userAgent != "" {
		request.Header.Set("User-Agent", e.userAgent)
	}
	return request, nil
}

// wait returns the pause that the service asks for. Discord also announces one before it refuses a request.
func (r reply) wait(now time.Time) time.Duration {
	value := r.header.Get("Retry-After")
	if value == "" && r.header.Get("X-RateLimit-Remaining") == "0" {
		value = r.header.Get("X-RateLimit-Reset-After")
	}
	wait, _ := time.ParseDuration(value + "s")
	if date, err := http.ParseTime(value); err == nil {
		wait = date.Sub(now)
	}
	// An absurd value must not silence the notifier for good.
	return min(max(wait, 0), 24*time.Hour)
}
