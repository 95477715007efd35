// SPDX-License-Identifier: Apache-2.0

// Command dashboards generates Grafana dashboards from the YAML files beside it.
//
//	dashboards config/grafana
package main

import (
	"embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"
)

//go:embed *.yaml
var sources embed.FS

// dashboard is the content of a YAML file.
type dashboard struct {
	Title       string     `json:"title"`
	Description string     `json:"description"`
	Variables   []variable `json:"variables"`
	// Macros are replaced in all queries.
	Macros map[string]string `json:"macros"`
	Rows   []row             `json:"rows"`
}

// variable lets the user choose among the values of a label.
type variable struct {
	Name  string `json:"name"`
	Label string `json:"label"`
	// From selects the series whose label values are offered.
	From string `json:"from"`
	// SourceLabel is the label of those series. It defaults to Name.
	SourceLabel string `json:"sourceLabel"`
	// Multi allows several values, and selects all of them at first.
	Multi bool `json:"multi"`
}

// row has a line of current values, or a line of graphs.
type row struct {
	Title  string  `json:"title"`
	Stats  []panel `json:"stats"`
	Graphs []panel `json:"graphs"`
}

type panel struct {
	Title       string `json:"title"`
	Description string `json:"description"`
	// Unit is the ID of a Grafana unit. Without one, the panel shows a count.
	Unit    string `json:"unit"`
	Stacked bool   `json:"stacked"`
	// WarnFrom is the lowest value at which a stat turns red.
	WarnFrom *float64 `json:"warnFrom"`
	Queries  []query  `json:"queries"`
}

type query struct {
	Expr   string `json:"expr"`
	Legend string `json:"legend"`
}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: dashboards FOLDER")
		os.Exit(2)
	}
	if err := generateAll(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "dashboards:", err)
		os.Exit(1)
	}
}

func generateAll(folder string) error {
	files, err := sources.ReadDir(".")
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := generate(file.Name(), folder); err != nil {
			return fmt.Errorf("%s: %w", file.Name(), err)
		}
	}
	return nil
}

func generate(file, folder string) error {
	content, err := sources.ReadFile(file)
	if err != nil {
		return err
	}
	var source dashboard
	if err := yaml.UnmarshalStrict(content, &source); err != nil {
		return err
	}
	// Grafana's sidecar writes the files of all projects into one folder, so the name has a prefix.
	name := "spawnery-" + strings.TrimSuffix(file, ".yaml")
	model, err := json.MarshalIndent(source.model(name), "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, name+".json"), append(model, '\n'), 0o644)
}
