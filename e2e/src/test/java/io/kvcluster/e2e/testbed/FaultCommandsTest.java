package io.kvcluster.e2e.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultCommandsTest {
    @TempDir
    Path folder;

    private FaultCommands read(String content) throws IOException {
        return FaultCommands.read(Files.writeString(folder.resolve("faults.properties"), content));
    }

    @Test
    void keepsShellSyntaxAndIgnoresEmptyCommands() throws IOException {
        FaultCommands commands = read("heal = A=1 faults heal '{node}' && echo \"$A\"\nslow =\n");

        assertThat(commands.hook("heal")).contains(new Hook("A=1 faults heal '{node}' && echo \"$A\""));
        assertThat(commands.hook("slow")).isEmpty();
        assertThat(commands.hook("clock")).isEmpty();
    }

    @Test
    void rejectsAnUnknownKey() {
        assertThatThrownBy(() -> read("NODE_KILL = true")).hasMessageContainingAll("'NODE_KILL'", "nodeKill");
    }

    @Test
    void namesAMissingFile() {
        assertThatThrownBy(() -> FaultCommands.read(folder.resolve("absent")))
                .hasMessageContainingAll("FAULTS", "absent");
    }

    @Test
    void theFileOfK3dProvidesTheMachineFaultsThatItsScriptRequires() {
        FaultCommands commands = FaultCommands.read(Path.of("k3d-faults.properties"));

        assertThat(new NodeHooks(pod -> pod, "kv", commands::hook, new ActiveFaults()).abilities())
                .containsExactlyInAnyOrder(Ability.PARTITION, Ability.ONE_WAY_PARTITION, Ability.NODE_LOSS);
        assertThat(commands.hooks()).containsKeys("apiDown", "apiUp", "kill9");
    }
}
