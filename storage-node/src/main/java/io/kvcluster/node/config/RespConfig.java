package io.kvcluster.node.config;

import io.kvcluster.node.redis.RedisSettings;
import java.util.Optional;

/** The Redis port. */
public record RespConfig(int port, RedisSettings settings) {
    /** Empty unless {@code KV_RESP_PORT} is set. */
    static Optional<RespConfig> read(Variables read) {
        if (!read.isSet("KV_RESP_PORT")) {
            return Optional.empty();
        }
        String order = read.text("KV_RESP_PIPELINE_ORDER", "Strict");
        if (!order.equals("PerKey") && !order.equals("Strict")) {
            read.reject("KV_RESP_PIPELINE_ORDER", "it must be PerKey or Strict");
        }
        return Optional.of(new RespConfig(
                read.number("KV_RESP_PORT", 6379, 0, 65_535),
                new RedisSettings(
                        order.equals("Strict"),
                        read.flag("KV_RESP_ALLOW_FLUSH_ALL", false),
                        read.flag("KV_RESP_SPLIT_LARGE_TRANSACTIONS", false),
                        read.flag("KV_RESP_SCRIPTS", false))));
    }
}
