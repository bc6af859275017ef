/** The {@code kv lock} command, and the supervision of the process that it runs. */
@NullMarked
package io.kvcluster.client.cli.lock;

import org.jspecify.annotations.NullMarked;
