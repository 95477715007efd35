// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// source is a place that has programs.
type source struct {
	name   string
	offers func(ctx context.Context, p program) []offer
}

// offer is one way to get a program.
type offer struct {
	// version is zero if it is known only after the installation.
	version version
	// folder has the program's files. It is empty if the program must be installed first.
	folder string
	// install installs the program and returns the result.
	install func(ctx context.Context) (offer, error)
}

// choice is the folder that a program is taken from.
type choice struct {
	program program
	folder  string
}

// choose takes the first usable offer for each program. It goes on after a program that is missing,
// so that the error names all of them.
func choose(ctx context.Context, wanted []program, sources []source) ([]choice, error) {
	offers := map[string][]offer{}
	for _, p := range wanted {
		offers[p.name] = collectOffers(ctx, p, sources)
	}
	var (
		chosen  []choice
		missing []error
		server  version
	)
	for _, p := range wanted {
		usable := func(v version) bool { return p.accepts(v, server) }
		if p.name == apiServer {
			usable = func(v version) bool { return p.accepts(v, version{}) && hasMatchingParts(v, wanted, offers) }
		}
		taken, err := take(ctx, offers[p.name], usable)
		if err != nil {
			missing = append(missing, p.missing(err))
			continue
		}
		if p.name == apiServer {
			server = taken.version
		}
		chosen = append(chosen, choice{p, taken.folder})
	}
	return chosen, errors.Join(missing...)
}

// collectOffers lists the offers of all sources. Those that need no installation come first, so a
// later run does not try again a source that has failed.
func collectOffers(ctx context.Context, p program, sources []source) []offer {
	var present, installable []offer
	for _, s := range sources {
		for _, o := range s.offers(ctx, p) {
			if o.folder != "" {
				present = append(present, o)
			} else {
				installable = append(installable, o)
			}
		}
	}
	return append(present, installable...)
}

func (p program) accepts(v, server version) bool {
	return v.compare(p.oldest) >= 0 && p.skew.allows(v, server)
}

// hasMatchingParts reports whether each wanted part of Kubernetes is offered in a version that
// works with an API server.
func hasMatchingParts(server version, wanted []program, offers map[string][]offer) bool {
	for _, p := range wanted {
		if p.skew != nil && !slices.ContainsFunc(offers[p.name], func(o offer) bool { return p.accepts(o.version, server) }) {
			return false
		}
	}
	return true
}

// take returns the first offer that is usable and can be installed. Its error lists what was tried.
func take(ctx context.Context, offers []offer, usable func(version) bool) (offer, error) {
	var tried []string
	for _, o := range offers {
		if o.folder == "" {
			if o.version != (version{}) && !usable(o.version) {
				continue
			}
			var err error
			if o, err = o.install(ctx); err != nil {
				tried = append(tried, err.Error())
				continue
			}
		}
		if usable(o.version) {
			return o, nil
		}
		tried = append(tried, fmt.Sprintf("%s has version %s", o.folder, o.version))
	}
	return offer{}, errors.New(strings.Join(append([]string{""}, tried...), "\n  - "))
}

// missing returns the error for a program that no source has.
func (p program) missing(tried error) error {
	text := "missing: " + p.name
	if p.oldest != (version{}) {
		text += fmt.Sprintf(" (%s or newer)", p.oldest)
	}
	var remedies []string
	if p.url != "" {
		remedies = append(remedies, "get it from "+p.url)
	}
	if p.conda != "" {
		remedies = append(remedies, "put micromamba, mamba or conda into PATH")
	}
	if len(remedies) > 0 {
		text += "; " + strings.Join(remedies, ", or ")
	}
	return fmt.Errorf("%s%w", text, tried)
}
