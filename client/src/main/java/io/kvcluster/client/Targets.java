package io.kvcluster.client;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.Set;

/** Creates the node selection strategies for the different kinds of request. */
record Targets(NodePool nodes) {
    /** Prefers the replicas of the key. */
    RetryingCall.Target ofKey(ByteString key, RequestOptions options) {
        return ofKey(key, options.level() == Level.STRONG);
    }

    /** @param needsLeader see {@link NodePool#choose(byte[], boolean, Set)} */
    RetryingCall.Target ofKey(ByteString key, boolean needsLeader) {
        byte[] bytes = key.toByteArray();
        return new RetryingCall.Target() {
            @Override
            public Node choose(Set<Node> tried) {
                return nodes.choose(bytes, needsLeader, tried);
            }

            @Override
            public boolean hasAlternatives() {
                return nodes.all().size() > 1;
            }

            @Override
            public boolean followRedirect(String leader) {
                return nodes.recordLeader(bytes, leader) || nodes.forwardsToLeader();
            }
        };
    }

    RetryingCall.Target any() {
        return new RetryingCall.Target() {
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
    Optional<RetryingCall.Target> member(String storeId) {
        return nodes.member(storeId).map(node -> new MemberTarget(nodes, storeId, node));
    }

    static RetryingCall.Target only(Node node) {
        return new RetryingCall.Target() {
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
