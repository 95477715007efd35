// SPDX-License-Identifier: Apache-2.0

// Command mkimage builds an image from local files, writes it as an OCI archive
// and prints its digest. It needs no Docker, registry or root. The same files
// always give the same bytes, because the archive contains no timestamps, host
// names or user names.
//
//	mkimage -o bin/x.tar -t spawnery.test/x:dev -entrypoint /x bin/x=/x
//
// Each argument is SRC=DST, and SRC may be a folder. Both containerd (ctr images
// import) and Docker 25 or later (docker load) read the archive.
//
// With -index, the archive holds one image for each architecture, and the digest is
// that of their index. Each image is the one that a host of its architecture builds.
//
//	mkimage -o bin/x.tar -t spawnery.test/x:dev -index amd64,arm64 'bin/{arch}/x=/x'
package main

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

// options holds the command-line arguments.
type options struct {
	out        string
	tag        string
	entrypoint string
	user       string
	workdir    string
	// authorities is the path of the CA certificates in the image.
	authorities string
	// index lists architectures, separated by commas.
	index string
	env   list
	links list
	files []string
}

// list is a flag that may be given more than once.
type list []string

func (l *list) String() string { return strings.Join(*l, ",") }

func (l *list) Set(value string) error {
	*l = append(*l, value)
	return nil
}

func main() {
	var o options
	flag.StringVar(&o.out, "o", "", "the archive to write")
	flag.StringVar(&o.tag, "t", "", "the image's name, NAME:TAG")
	flag.StringVar(&o.entrypoint, "entrypoint", "", "the entrypoint, separated by spaces")
	flag.StringVar(&o.user, "user", "", "the numeric user, UID or UID:GID (default root)")
	flag.StringVar(&o.workdir, "workdir", "/", "the working directory")
	flag.StringVar(&o.authorities, "authorities", "", "the path for Mozilla's certificate authorities in the image (default none)")
	flag.StringVar(&o.index, "index", "", "write an index for these architectures, separated by commas; each replaces {arch} in SRC=DST (default one image, for the host)")
	flag.Var(&o.env, "env", "a variable NAME=VALUE; may be repeated")
	flag.Var(&o.links, "link", "a symbolic link PATH=TARGET; may be repeated")
	flag.Parse()
	o.files = flag.Args()

	digest, err := run(o)
	if err != nil {
		fmt.Fprintln(os.Stderr, "mkimage:", err)
		os.Exit(1)
	}
	fmt.Println(digest)
}

func run(o options) (v1.Hash, error) {
	var content mutate.Appendable
	var err error
	if o.index == "" {
		content, err = o.image(runtime.GOARCH)
	} else {
		content, err = newIndex(strings.Split(o.index, ","), o.image)
	}
	if err != nil {
		return v1.Hash{}, err
	}
	if err := writeArchive(o.out, o.tag, content); err != nil {
		return v1.Hash{}, err
	}
	return content.Digest()
}

// image builds the image for one architecture.
func (o options) image(arch string) (v1.Image, error) {
	var files []string
	for _, file := range o.files {
		files = append(files, strings.ReplaceAll(file, "{arch}", arch))
	}
	tree, err := newTree(files, o.links)
	if err != nil {
		return nil, err
	}
	if o.authorities != "" {
		tree.add(archivePath(o.authorities), entry{mode: 0o644, content: authorities()})
	}
	return newImage(tree, arch, v1.Config{
		Entrypoint: strings.Fields(o.entrypoint),
		User:       o.user,
		WorkingDir: o.workdir,
		Env:        append([]string{"PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin"}, o.env...),
	})
}
