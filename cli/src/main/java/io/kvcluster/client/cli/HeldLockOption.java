package io.kvcluster.client.cli;

import com.google.protobuf.ByteString;
import io.kvcluster.client.Txn;
import picocli.CommandLine.Option;

/** The option {@code --if-held} of the commands that write. */
final class HeldLockOption {
    @Option(
            names = "--if-held",
            description =
                    "Write only while the enclosing kv lock still holds its lock, which $KV_LOCK_KEY and $KV_LOCK_VALUE identify. The write uses level strong.")
    private boolean required;

    boolean isRequired() {
        return required;
    }

    Txn addTo(Txn txn) {
        return required
                ? txn.toBuilder()
                        .ifHeld(variable("KV_LOCK_KEY"), variable("KV_LOCK_VALUE"))
                        .build()
                : txn;
    }

    private static ByteString variable(String name) {
        String value = System.getenv().getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new IllegalArgumentException(
                    "--if-held needs $" + name + ", which is not set. Run the command with: kv lock NAME -- COMMAND");
        }
        return ByteString.copyFromUtf8(value);
    }
}
