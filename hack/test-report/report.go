// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
)

// event has the fields that are read from a line of go test -json. `go doc cmd/test2json` of Go 1.27
// describes them.
type event struct{ Action, Package, Test, Output, OutputType string }

// report is the result of one run of go test.
type report struct {
	causes
	outcomes outcomes
}

func readFile(path string) (report, error) {
	file, err := os.Open(path)
	if err != nil {
		return report{}, err
	}
	defer func() { _ = file.Close() }()
	r, err := readReport(file)
	if err != nil {
		return report{}, fmt.Errorf("reading %s: %w", path, err)
	}
	return r, nil
}

func readReport(from io.Reader) (report, error) {
	r := report{outcomes: outcomes{}, errors: map[test][]string{}, crashes: map[string]string{}}
	lines := bufio.NewScanner(from)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		// Skip compiler messages, which go test prints between the events.
		if !strings.HasPrefix(lines.Text(), "{") {
			continue
		}
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil {
			return report{}, err
		}
		switch e.Action {
		case "pass", "fail", "skip":
			r.outcomes[test{e.Package, e.Test}] = e.Action
		case "output":
			r.read(e)
		}
	}
	return r, lines.Err()
}
