/**
 * The security formats that the operator, the nodes and the Java client share.
 *
 * <p>The operator issues certificates with a {@link io.kvcluster.security.CertificateAuthority} and gives them to the
 * nodes in a {@link io.kvcluster.security.SecurityVolume}. Clients read {@link io.kvcluster.security.Credentials}. All
 * types are immutable, and no {@code toString} or exception message contains a private key or a token.
 */
@NullMarked
package io.kvcluster.security;

import org.jspecify.annotations.NullMarked;
