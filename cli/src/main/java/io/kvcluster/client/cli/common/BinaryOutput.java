package io.kvcluster.client.cli.common;

import java.io.OutputStream;
import java.util.Optional;

/** Implemented by the root command to give subcommands binary access to standard output. */
public interface BinaryOutput {
    /** Returns standard output if it is a file or a pipe, or empty if it is a terminal. */
    Optional<OutputStream> bytes();
}
