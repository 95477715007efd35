// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"archive/tar"
	"bytes"
	"io"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

func isProperties(header *tar.Header) bool {
	return header.Name == datadir.PropertiesFile && header.Typeflag == tar.TypeReg && header.Size <= datadir.MaxPropertiesBytes
}

// WithOldKeys returns the files of a claim as the old server gets them: the keys of server.properties that the
// operator sets have the values that they have in old.
func WithOldKeys(claim, old Source) (Source, error) {
	var properties []byte
	err := old(func(header *tar.Header, content io.Reader) error {
		var err error
		if isProperties(header) {
			properties, err = io.ReadAll(content)
		}
		return err
	})
	return func(visit Visitor) error {
		return claim(func(header *tar.Header, content io.Reader) error {
			if !isProperties(header) {
				return visit(header, content)
			}
			current, err := io.ReadAll(content)
			if err != nil {
				return err
			}
			merged := mergeProperties(current, properties)
			header.Size = int64(len(merged))
			return visit(header, bytes.NewReader(merged))
		})
	}, err
}

func mergeProperties(current, old []byte) []byte {
	var merged []byte
	for i, content := range [][]byte{current, old} {
		for line := range bytes.Lines(content) {
			key := bytes.TrimSpace(line[:max(0, bytes.IndexAny(line, "=:"))])
			if isReserved := translate.WhyReserved(gameconfig.ReservedProperties(), string(key)) != ""; isReserved == (i == 1) {
				merged = append(append(merged, bytes.TrimSuffix(line, []byte("\n"))...), '\n')
			}
		}
	}
	return merged
}
