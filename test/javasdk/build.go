// SPDX-License-Identifier: Apache-2.0

// Package javasdk compiles the Java plugin API and tests it against an agent.
package javasdk

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Build compiles the Java API, the example plugin, the Paper stubs that the example needs, and a
// driver that enables the plugin. It reads the project at root, writes to out and returns the class
// path.
func Build(ctx context.Context, root, out string) (string, error) {
	path := ""
	for _, part := range []struct{ sources, classes string }{
		{"sdk/java/src/main/java", "api"},
		{"sdk/java/example/signatures", "signatures"},
		{"sdk/java/example/src/main/java", "example"},
		{"test/javasdk/driver", "driver"},
	} {
		classes := filepath.Join(out, part.classes)
		if err := compile(ctx, filepath.Join(root, part.sources), classes, path); err != nil {
			return "", err
		}
		path = strings.TrimPrefix(path+":"+classes, ":")
	}
	return path, nil
}

// Command returns a command that runs a program of the JDK in JAVA_HOME, or else of the JDK in PATH.
func Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	// The runs are short, so the optimizing compiler only costs time.
	options := []string{"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"}
	if program != "java" {
		for i := range options {
			options[i] = "-J" + options[i]
		}
	}
	if home := os.Getenv("JAVA_HOME"); home != "" {
		program = filepath.Join(home, "bin", program)
	}
	return exec.CommandContext(ctx, program, append(options, args...)...)
}

// compile runs javac and treats warnings as errors.
func compile(ctx context.Context, sources, classes, path string) error {
	files, err := javaFiles(sources)
	if err != nil {
		return err
	}
	args := append([]string{"--release", "17", "-Xlint:all,-path", "-Werror", "-encoding", "UTF-8", "-d", classes, "-cp", path}, files...)
	if out, err := Command(ctx, "javac", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("compiling %s: %w\n%s", sources, err, out)
	}
	return nil
}

func javaFiles(folder string) ([]string, error) {
	var files []string
	err := filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".java") {
			files = append(files, path)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("listing Java sources: %w", err)
	}
	return files, nil
}
