// Package azureblob stands in for the driver of azblob:// and refuses it.
package azureblob

import (
	"context"
	"net/url"

	"gocloud.dev/blob"
	"orrery.dev/toolchain/stand-ins/missing"
)

// Scheme of the addresses that are refused.
const Scheme = "azblob"

func init() { missing.Storage(Scheme) }

// ServiceURLOptions has no options, because no service is contacted.
type ServiceURLOptions struct{}

// NewDefaultServiceURLOptions returns empty options.
func NewDefaultServiceURLOptions() *ServiceURLOptions { return &ServiceURLOptions{} }

// NewDefaultClient is never called. Pulumi only passes it to a URLOpener.
func NewDefaultClient() {}

// URLOpener is the opener that Pulumi registers in place of the default one.
type URLOpener struct {
	MakeClient        func()
	ServiceURLOptions ServiceURLOptions
}

// OpenBucketURL refuses the address, as the default opener does.
func (*URLOpener) OpenBucketURL(ctx context.Context, address *url.URL) (*blob.Bucket, error) {
	return blob.DefaultURLMux().OpenBucketURL(ctx, address)
}
