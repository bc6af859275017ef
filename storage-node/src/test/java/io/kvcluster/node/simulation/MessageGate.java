package io.kvcluster.node.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kvcluster.proto.peer.PeerFrame;
import io.kvcluster.proto.peer.PeerMessage;
import io.kvcluster.proto.raft.GroupMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Holds back selected peer messages of a scripted cluster, while the links stay up and deliver all others. */
final class MessageGate {
    record Sent(String from, String to, PeerMessage message) {
        /** Whether it is a Raft message of the partition that matches the condition. */
        boolean isRaft(int partition, Predicate<GroupMessage> condition) {
            try {
                return message.hasGroupMessage()
                        && message.getPartition() == partition
                        && condition.test(GroupMessage.parseFrom(message.getGroupMessage()));
            } catch (InvalidProtocolBufferException malformed) {
                throw new AssertionError(malformed);
            }
        }
    }

    private final MoveScript script;
    private final List<Sent> held = new ArrayList<>();
    private final List<Sent> released = new ArrayList<>();
    private Predicate<Sent> holds = _ -> false;

    MessageGate(MoveScript script) {
        this.script = script;
        script.cluster.network.edit(this::filter);
    }

    private PeerFrame filter(String from, String to, PeerFrame frame) {
        if (frame.getMessagesCount() == 0) {
            return frame;
        }
        PeerFrame.Builder passed = frame.toBuilder().clearMessages();
        released.removeIf(sent -> {
            boolean due = sent.from().equals(from) && sent.to().equals(to);
            if (due) {
                passed.addMessages(sent.message());
            }
            return due;
        });
        for (PeerMessage message : frame.getMessagesList()) {
            Sent sent = new Sent(from, to, message);
            if (holds.test(sent)) {
                held.add(sent);
            } else {
                passed.addMessages(message);
            }
        }
        return passed.build();
    }

    /** Replaces the selection. The messages that were held until now are lost. */
    void hold(Predicate<Sent> selected) {
        held.clear();
        holds = selected;
    }

    /** Waits until a matching message is held, and returns the first. */
    PeerMessage awaitHeld(Predicate<Sent> condition) {
        script.await("a message is held", () -> held.stream().anyMatch(condition));
        return held.stream().filter(condition).findFirst().orElseThrow().message();
    }

    /** Holds no more messages, and delivers the held ones with the next frames of their links. */
    void release() {
        release(UnaryOperator.identity());
    }

    void release(UnaryOperator<PeerMessage> edit) {
        held.forEach(sent -> released.add(new Sent(sent.from(), sent.to(), edit.apply(sent.message()))));
        hold(_ -> false);
    }
}
