// SPDX-License-Identifier: Apache-2.0

package fileserver

import (
	"context"
	"io"

	"github.com/spawnery/spawnery-operator/internal/files"
)

func (s *server) digestOf(folder string, counts func(name string) bool) (files.Digest, error) {
	var digest files.Digest
	err := s.dir.Each(folder, func(entry files.Entry, content io.Reader) error {
		if !entry.Mode.IsRegular() || !counts(entry.Name) {
			return nil
		}
		return digest.Add(entry.Name, content)
	})
	return digest, err
}

func (s *server) sum(context.Context) error {
	isLeftOut := map[string]bool{}
	for _, name := range s.Paths {
		isLeftOut[name] = true
	}
	digest, err := s.digestOf(".", func(name string) bool { return files.IsSummed(name) && !isLeftOut[name] })
	if err != nil {
		return err
	}
	return s.stream.Send(files.Reply{Entries: []files.Entry{{Name: ".", Digest: digest}}})
}
