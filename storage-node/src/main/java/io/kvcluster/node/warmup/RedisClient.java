package io.kvcluster.node.warmup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Redis commands of the workload. */
final class RedisClient implements Client {
    private static final List<String> TEMPORARY = List.of("-TRYAGAIN", "-UNKNOWN", "-OOM", "-EXECABORT");

    private final TextConnection connection;
    private final boolean scripts;
    private int failures;

    RedisClient(Connector connector, ScratchNode node, boolean scripts, boolean resp3)
            throws IOException, InterruptedException {
        this.connection = connector.redis(node);
        this.scripts = scripts;
        Optional<String> token = connector.token();
        if (token.isPresent()) {
            run("AUTH", token.get());
        }
        if (resp3) {
            run("HELLO", "3");
            run("CLIENT", "SETINFO", "LIB-NAME", "warm-up");
        }
    }

    @Override
    public void sendCommon(Keys keys) throws IOException, InterruptedException {
        String key = keys.next("string");
        if (keys.oneIn(2)) {
            run("SET", key, keys.value(), "EX", "600");
        } else {
            run("set", key, keys.value());
        }
        run("GET", keys.oneIn(3) ? keys.next("string") : key);
        if (keys.oneIn(4)) {
            connection.send("INCR " + keys.next("count") + "\r\nSET " + key + " v EX 600\r\n");
            skipReplies("INCR", 2);
        } else {
            run("INCR", keys.next("count"));
        }
        if (keys.oneIn(4)) {
            run("DEL", key);
        }
    }

    @Override
    public void sendOthers(Keys keys) throws IOException, InterruptedException {
        String hash = keys.next("hash");
        run("HSET", hash, "field", keys.value());
        run("HGETALL", hash);
        run("EXPIRE", hash, "600");
        run("SADD", keys.next("set"), "member");
        run("MGET", keys.next("string"), keys.next("count"));
        run("SET", keys.next("string"), "v", "NX", "PX", "600000");
        run("PING");
        pipeline("GET", 4, () -> command("GET", keys.next("string")));
        if (keys.oneIn(4)) {
            pipeline("SET", 10, () -> command("SET", keys.next("batch"), keys.value()));
        }
        connection.send(command("MULTI")
                + command("INCRBY", keys.next("count"), "2")
                + command("SET", keys.next("string"), keys.value())
                + command("EXEC"));
        skipReplies("MULTI", 4);
        if (scripts) {
            run("EVAL", "return redis.call('INCR', KEYS[1])", "1", keys.next("count"));
        }
    }

    @Override
    public void sendLarge(Keys keys, int bytes) throws IOException, InterruptedException {
        run("SET", keys.prefix("large"), "v".repeat(bytes));
        run("GET", keys.prefix("large"));
    }

    private void run(String... arguments) throws IOException, InterruptedException {
        connection.send(command(arguments));
        skipReplies(arguments[0], 1);
    }

    private void pipeline(String name, int count, Supplier<String> command) throws IOException, InterruptedException {
        connection.send(Stream.generate(command).limit(count).collect(Collectors.joining()));
        skipReplies(name, count);
    }

    private static String command(String... arguments) {
        StringBuilder command = new StringBuilder("*").append(arguments.length).append("\r\n");
        for (String argument : arguments) {
            command.append('$').append(argument.length()).append("\r\n");
            command.append(argument).append("\r\n");
        }
        return command.toString();
    }

    private void skipReplies(String command, int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            String line = connection.readLine();
            switch (line.charAt(0)) {
                case '$' -> connection.skip(size(line) < 0 ? 0 : size(line) + 2);
                case '*', '~' -> skipReplies(command, size(line));
                case '%' -> skipReplies(command, 2 * size(line));
                case '-' -> {
                    if (TEMPORARY.stream().noneMatch(line::startsWith)) {
                        throw new IOException(command + " returned " + line);
                    }
                    failures++;
                }
                default -> {}
            }
        }
    }

    private static int size(String line) {
        return Integer.parseInt(line.substring(1));
    }

    @Override
    public int failures() {
        return failures;
    }

    @Override
    public void close() {
        connection.close();
    }
}
