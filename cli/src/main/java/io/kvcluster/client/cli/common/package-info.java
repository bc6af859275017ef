/**
 * Options, exit codes and output formatting shared by all {@code kv} commands. The types are public only so that
 * commands in other packages can use them; they are not part of the client API. This package must not depend on a
 * command.
 */
@NullMarked
package io.kvcluster.client.cli.common;

import org.jspecify.annotations.NullMarked;
