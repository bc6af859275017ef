package io.kvcluster.client.cli.security;

import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.security.CredentialText;
import io.kvcluster.security.InvalidSecurityFileException;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Unmatched;

/** {@code kv token hash}. */
@Command(
        name = "hash",
        mixinStandardHelpOptions = true,
        description = "Print the tokenSha256 of the token on standard input.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class HashTokenCommand implements Callable<Integer> {
    private static final int MAX_BYTES = 1 << 16;

    @Mixin
    private Output output;

    @Unmatched
    private List<String> arguments = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (!arguments.isEmpty()) { // The usual error message would repeat a token.
            throw new IllegalArgumentException("kv token hash takes no arguments; use: kv token hash < FILE");
        }
        String hash;
        try {
            hash = Token.parse("standard input", CredentialText.decode(System.in.readNBytes(MAX_BYTES)))
                    .sha256();
        } catch (InvalidSecurityFileException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        output.result(Output.object().put("tokenSha256", hash), out -> out.println(hash));
        return ExitCode.OK;
    }
}
