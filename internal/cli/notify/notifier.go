// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

const (
	// interval is the pause between two observations.
	interval = 15 * time.Second
	// heartbeatInterval stays below the five calls a minute that Healthchecks allows.
	heartbeatInterval = time.Minute
)

// Notifier posts the events of one namespace. It keeps its state in memory, and so needs no right to write.
type Notifier struct {
	namespace    string
	log          *log.Logger
	tracker      tracker
	destinations []*destination
	// heartbeat is nil without such a URL.
	heartbeat     *endpoint
	nextHeartbeat time.Time
	greeted       bool
	// These keep the log from repeating itself.
	readNote, heartbeatNote string
}

// New returns a Notifier for the URLs among the entries of os.Environ. It logs to out.
func New(environment []string, namespace string, out io.Writer) (*Notifier, error) {
	endpoints, err := endpointsOf(environment)
	if err != nil {
		return nil, err
	}
	n := &Notifier{namespace: namespace, log: log.New(out, "", log.LstdFlags|log.LUTC)}
	for _, e := range endpoints {
		if e.body == nil {
			n.heartbeat = &e
		} else {
			n.destinations = append(n.destinations, newDestination(e))
		}
	}
	return n, nil
}

// Run returns when ctx ends. It lists the objects each time, because a broken watch can look like a
// network in which nothing changes.
func (n *Notifier) Run(ctx context.Context, config *rest.Config) error {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return fmt.Errorf("building the scheme: %w", err)
	}
	config = rest.CopyConfig(config)
	config.Timeout = requestTimeout
	clock := &cluster.ServerClock{}
	config.Wrap(clock.Transport)
	reader, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return fmt.Errorf("creating a client: %w", err)
	}
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if objects := n.read(ctx, reader); ctx.Err() == nil {
			n.handle(ctx, observe(objects, n.namespace, clock.Now().UTC()))
		}
	}, interval)
	return nil
}

// read returns nil after a failure.
func (n *Notifier) read(ctx context.Context, reader client.Reader) *overview.Objects {
	objects, err := overview.Read(ctx, reader, n.namespace)
	switch {
	case err != nil:
		n.note(&n.readNote, "The network cannot be read: "+err.Error())
		return nil
	case len(objects.Networks.Items) == 0:
		n.note(&n.readNote, "Namespace "+n.namespace+" has no Network. Create one, or select another namespace.")
	default:
		n.note(&n.readNote, "Watching namespace "+n.namespace+".")
	}
	return objects
}

func (n *Notifier) handle(ctx context.Context, seen observation) {
	events := n.tracker.advance(seen)
	if !n.greeted && seen.objects != nil {
		n.greeted = true
		events = slices.Insert(events, 0, event{Type: tested, Time: seen.now, Summary: "the notifier has started"})
	}
	for _, e := range events {
		n.log.Print(e.line())
	}
	var deliveries sync.WaitGroup
	for _, d := range n.destinations {
		d.enqueue(events)
		deliveries.Go(func() {
			if err := d.deliver(ctx, message{Namespace: n.namespace, OpenErrors: n.tracker.open()}, seen.now); err != nil {
				n.log.Print(err)
			}
		})
	}
	deliveries.Wait()
	if n.heartbeat != nil && !seen.now.Before(n.nextHeartbeat) {
		n.note(&n.heartbeatNote, n.beat(ctx, seen))
	}
}

// beat calls the heartbeat URL if all is well, and says what it did. A failing destination also stops
// the heartbeat, because nothing else would tell the owner.
func (n *Notifier) beat(ctx context.Context, seen observation) string {
	const paused = "The heartbeat is paused: "
	if objection := seen.objection(); objection != "" {
		return paused + objection + "."
	}
	if at := slices.IndexFunc(n.destinations, func(d *destination) bool { return d.failures > 0 }); at >= 0 {
		return paused + n.destinations[at].variable + " fails."
	}
	answer, err := n.heartbeat.call(ctx, message{})
	n.nextHeartbeat = seen.now.Add(max(heartbeatInterval, answer.wait(seen.now)))
	if err != nil {
		return err.Error()
	}
	return "Calling the heartbeat URL once a minute."
}

// note logs a text unless it is the same as the last one.
func (n *Notifier) note(last *string, text string) {
	if text != *last {
		n.log.Print(terminal.Clean(text))
	}
	*last = text
}

// test leaves the heartbeat out, because a call would claim that all is well.
func (n *Notifier) test(ctx context.Context) error {
	if len(n.destinations) == 0 {
		return errors.New("--test does not call the heartbeat URL, and no other URL is set; omit --test")
	}
	m := message{Namespace: n.namespace}.with([]event{{Type: tested, Time: time.Now().UTC(), Summary: "this URL works"}})
	var failures []error
	for _, d := range n.destinations {
		if _, err := d.call(ctx, m); err != nil {
			failures = append(failures, err)
		} else {
			n.log.Printf("Sent a test message to %s.", d.variable)
		}
	}
	return errors.Join(failures...)
}
