/** The commands that obtain and create credentials: {@code kv login} and {@code kv token}. */
@NullMarked
package io.kvcluster.client.cli.security;

import org.jspecify.annotations.NullMarked;
