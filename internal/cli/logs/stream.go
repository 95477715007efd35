// SPDX-License-Identifier: Apache-2.0

package logs

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// maxLineBytes is the length at which a line is cut.
const maxLineBytes = 64 << 10

// Line is one line of a pod's log. Its text is safe to print.
type Line struct {
	Pod  string
	Time time.Time
	Text string
}

// cursor is a position in a log: the latest time, and the number of lines that had this time.
type cursor struct {
	time  time.Time
	lines int
}

// stream reads the log of one pod. It can be opened again, and then continues after its last line.
type stream struct {
	pod  string
	body io.ReadCloser
	text *bufio.Reader
	// read is the position of the last line. skip is the position up to which an opened log repeats
	// old lines, because the API takes a time in whole seconds.
	read, skip cursor
}

func (s *stream) open(ctx context.Context, source Source, options corev1.PodLogOptions) error {
	options.Timestamps = true
	if s.skip = s.read; !s.read.time.IsZero() {
		options.TailLines, options.SinceSeconds, options.SinceTime = nil, nil, &metav1.Time{Time: s.read.time}
	}
	body, err := source.Open(ctx, s.pod, &options)
	if err != nil {
		return fmt.Errorf("reading the log of %s: %w", s.pod, err)
	}
	s.body, s.text = body, bufio.NewReaderSize(body, maxLineBytes)
	return nil
}

func (s *stream) close() {
	if s.body != nil {
		s.body.Close()
	}
}

// next returns the next new line. At the end of the log it returns nil and no error.
func (s *stream) next() (*Line, error) {
	for {
		raw, err := readLine(s.text)
		if errors.Is(err, io.EOF) {
			return nil, nil
		} else if err != nil {
			return nil, fmt.Errorf("reading the log of %s: %w", s.pod, err)
		}
		stamp, text, _ := strings.Cut(raw, " ")
		at, _ := time.Parse(time.RFC3339Nano, stamp)
		if at.IsZero() {
			// The kubelet's own messages have no time.
			return &Line{Pod: s.pod, Time: s.read.time, Text: terminal.Plain(raw)}, nil
		}
		if s.advance(at) {
			return &Line{Pod: s.pod, Time: at, Text: terminal.Plain(text)}, nil
		}
	}
}

// advance moves past a line, and reports whether it is new.
func (s *stream) advance(at time.Time) bool {
	if at.Before(s.skip.time) {
		return false
	}
	if at.Equal(s.skip.time) && s.skip.lines > 0 {
		s.skip.lines--
		return false
	}
	s.skip = cursor{}
	if at.After(s.read.time) {
		s.read = cursor{time: at}
	}
	if at.Equal(s.read.time) {
		s.read.lines++
	}
	return true
}

// readLine reads a line, and drops what exceeds the reader's buffer. It drops a line that a broken
// connection has cut, so that the next connection delivers all of it.
func readLine(reader *bufio.Reader) (string, error) {
	start, err := reader.ReadSlice('\n')
	line := strings.TrimSuffix(string(start), "\n")
	if errors.Is(err, bufio.ErrBufferFull) {
		line += " [cut]"
	}
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = reader.ReadSlice('\n')
	}
	if errors.Is(err, io.EOF) && line != "" {
		return line, nil
	}
	return line, err
}
