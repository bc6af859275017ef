/**
 * The {@code kv} command line, with one class per command. {@link io.kvcluster.client.cli.KvMain} is the entry point.
 * Shared options and formatting are in {@code cli.common}, and the benchmark command is in {@code cli.bench}.
 *
 * <p>Results go to standard output as a table, JSON or YAML. Errors, hints and progress go to standard error. Exit
 * codes are 0 (success), 1 (failure), 2 (usage error), 3 (unknown outcome) and, with {@code --detailed-exit-codes}, 4
 * (key not found or condition not met).
 *
 * <p>Commands run on the main thread. Only the progress line has a thread of its own.
 */
@NullMarked
package io.kvcluster.client.cli;

import org.jspecify.annotations.NullMarked;
