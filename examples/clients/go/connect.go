package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// connect returns a connection. With a credentials directory, it uses TLS and the token or client certificate in it.
func connect(server, directory, token string) (*grpc.ClientConn, error) {
	if directory != "" && token != "" {
		return nil, errors.New("KV_CREDENTIALS and KV_PLAINTEXT_TOKEN are both set, but a client has one identity; unset one of them")
	}
	if directory == "" {
		options := []grpc.DialOption{grpc.WithTransportCredentials(insecure.NewCredentials())}
		if token != "" {
			options = append(options, grpc.WithPerRPCCredentials(plaintextToken(token)))
		}
		return grpc.NewClient(server, options...)
	}
	config, err := tlsConfig(directory)
	if err != nil {
		return nil, fmt.Errorf("cannot use the credentials in %s: %w", directory, err)
	}
	options := []grpc.DialOption{grpc.WithTransportCredentials(credentials.NewTLS(config))}
	if path := filepath.Join(directory, "token"); exists(path) {
		options = append(options, grpc.WithPerRPCCredentials(tokenFile(path)))
	}
	return grpc.NewClient(server, options...)
}

func tlsConfig(directory string) (*tls.Config, error) {
	// Pod addresses change, so the certificate is verified against a fixed name.
	name, err := os.ReadFile(filepath.Join(directory, "server-name"))
	if err != nil {
		return nil, err
	}
	config := &tls.Config{ServerName: strings.TrimSpace(string(name))}
	if ca := filepath.Join(directory, "ca.crt"); exists(ca) {
		pem, err := os.ReadFile(ca)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, errors.New("ca.crt must contain a certificate in PEM format")
		}
	}
	if certificate := filepath.Join(directory, "tls.crt"); exists(certificate) {
		pair, err := tls.LoadX509KeyPair(certificate, filepath.Join(directory, "tls.key"))
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// tokenFile reads the file for each call, because a token may be renewed.
type tokenFile string

func (path tokenFile) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	token, err := os.ReadFile(string(path))
	if err != nil {
		return nil, err
	}
	return map[string]string{"authorization": "Bearer " + strings.TrimSpace(string(token))}, nil
}

func (tokenFile) RequireTransportSecurity() bool { return true }

// plaintextToken is sent without TLS, as a standalone node expects.
type plaintextToken string

func (token plaintextToken) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(token)}, nil
}

func (plaintextToken) RequireTransportSecurity() bool { return false }
