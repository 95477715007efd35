// SPDX-License-Identifier: Apache-2.0

// Package sbom writes the software bill of materials of an image, as CycloneDX JSON. It reads the
// build information that Go puts into each program, so it lists only modules that are linked.
package sbom

import (
	"bytes"
	"debug/buildinfo"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/uuid"
	"github.com/package-url/packageurl-go"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// Write writes one file for each platform, named like spawnery-operator_1.2.3_linux_arm64.cdx.json.
// The files hold no time and no registry, so the same image always gives the same bytes.
func Write(folder string, image *store.Image) error {
	name, tag, _ := strings.Cut(path.Base(image.Name), ":")
	for platform, single := range image.ByPlatform() {
		bom, err := describe(name, tag, single)
		if err != nil {
			return fmt.Errorf("describing the image for %s: %w", platform, err)
		}
		var content bytes.Buffer
		encoder := cdx.NewBOMEncoder(&content, cdx.BOMFileFormatJSON).SetPretty(true).SetEscapeHTML(false)
		if err := encoder.EncodeVersion(bom, cdx.SpecVersion1_6); err != nil {
			return fmt.Errorf("encoding the SBOM for %s: %w", platform, err)
		}
		file := fmt.Sprintf("%s_%s_%s.cdx.json", name, strings.TrimPrefix(tag, "v"), strings.ReplaceAll(platform, "/", "_"))
		if err := os.WriteFile(filepath.Join(folder, file), content.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// describe returns a graph with three levels: the image, its programs and their modules.
func describe(name, tag string, image *store.Image) (*cdx.BOM, error) {
	arch := packageurl.Qualifiers{{Key: "arch", Value: image.Config.Architecture}}
	imageURL := packageurl.NewPackageURL(packageurl.TypeOCI, "", name, image.Digest, arch, "").ToString()
	components := map[string]cdx.Component{}
	dependencies := []cdx.Dependency{{Ref: imageURL, Dependencies: &store.Programs}}
	for _, program := range store.Programs {
		file := image.Files[program]
		info, err := buildinfo.Read(bytes.NewReader(file.Content))
		if err != nil {
			return nil, fmt.Errorf("reading the build information of /%s: %w", program, err)
		}
		components[program] = cdx.Component{
			BOMRef: program, Type: cdx.ComponentTypeApplication, Name: program, Version: tag,
			Hashes: &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: file.SHA256}},
		}
		var refs []string
		for _, library := range libraries(info) {
			components[library.BOMRef] = library
			refs = append(refs, library.BOMRef)
		}
		dependencies = append(dependencies, cdx.Dependency{Ref: program, Dependencies: &refs})
	}

	sorted := slices.SortedFunc(maps.Values(components), func(a, b cdx.Component) int { return strings.Compare(a.BOMRef, b.BOMRef) })
	bom := cdx.NewBOM()
	bom.SerialNumber = uuid.NewSHA1(uuid.NameSpaceURL, []byte(imageURL)).URN()
	bom.Metadata = &cdx.Metadata{Component: &cdx.Component{
		BOMRef: imageURL, PackageURL: imageURL, Type: cdx.ComponentTypeContainer, Name: name, Version: tag,
	}}
	bom.Components, bom.Dependencies = &sorted, &dependencies
	return bom, nil
}

// libraries returns Go's standard library and the modules of a program.
func libraries(info *buildinfo.BuildInfo) []cdx.Component {
	// Go's vulnerability database calls the standard library "stdlib" (golang.org/x/vuln v1.11.0,
	// internal/osv), and its versions have no prefix.
	list := []cdx.Component{library("stdlib", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, module := range info.Deps {
		if module.Replace != nil {
			module = module.Replace
		}
		list = append(list, library(module.Path, module.Version))
	}
	return list
}

func library(module, version string) cdx.Component {
	namespace, name := path.Split(module)
	url := packageurl.NewPackageURL(packageurl.TypeGolang, namespace, name, version, nil, "").ToString()
	return cdx.Component{BOMRef: url, PackageURL: url, Type: cdx.ComponentTypeLibrary, Name: module, Version: version}
}
