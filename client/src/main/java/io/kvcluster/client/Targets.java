package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.Set;

/** The nodes that may serve a request, in the order in which its attempts try them. */
record Targets(Nodes nodes) {
    /** The members that hold the key come first. */
    Attempts.Target ofKey(ByteString key) {
        byte[] bytes = key.toByteArray();
        return new Attempts.Target() {
            @Override
            public Node choose(Set<Node> tried) {
                return nodes.choose(bytes, tried);
            }

            @Override
            public boolean hasAlternatives() {
                return nodes.all().size() > 1;
            }

            @Override
            public boolean canAsk(String leader) {
                return nodes.leads(bytes, leader) || nodes.forwardsToLeader();
            }
        };
    }

    Attempts.Target any() {
        return new Attempts.Target() {
            @Override
            public Node choose(Set<Node> tried) {
                return nodes.chooseAny(tried);
            }

            @Override
            public boolean hasAlternatives() {
                return nodes.all().size() > 1;
            }
        };
    }

    /** Empty if the ring has no such member. */
    Optional<Attempts.Target> member(String storeId) {
        return nodes.member(storeId).map(node -> new MemberTarget(nodes, storeId, node));
    }

    static Attempts.Target only(Node node) {
        return new Attempts.Target() {
            @Override
            public Node choose(Set<Node> tried) {
                return node;
            }

            @Override
            public boolean hasAlternatives() {
                return false;
            }
        };
    }
}
