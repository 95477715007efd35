// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/spawnery/spawnery-operator/internal/testing/downloads"
	"github.com/spawnery/spawnery-operator/internal/testing/installer"
)

// install is the imitation of itzg's installer. DOWNLOADS_URL is the address of the download services.
func install(args []string) int {
	return installer.Installer{Services: os.Getenv("DOWNLOADS_URL"), Log: os.Stdout}.Run(context.Background(), args...)
}

// serveDownloads runs the stand-in for the download services.
func serveDownloads(address string) error {
	server := http.Server{Addr: address, Handler: downloads.New(), ReadHeaderTimeout: time.Minute}
	return server.ListenAndServe()
}

// loadJars logs the installed releases, so that a test can see what runs.
func loadJars(serverJar string) error {
	releases, err := downloads.Load(".", serverJar)
	for _, release := range releases {
		fmt.Println("[double] Loaded", release)
	}
	return err
}
