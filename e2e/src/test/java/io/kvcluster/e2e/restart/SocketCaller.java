package io.kvcluster.e2e.restart;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A caller with one persistent connection. Like common connection pools, it repeats a request only if a reused connection was closed before
 * any response.
 */
abstract class SocketCaller<C> implements Caller {
    private @Nullable C connection;

    abstract C connect() throws IOException;

    /** May throw {@link EOFException}, {@link SocketException} or {@link SSLException} only before the first byte of the response. */
    abstract void exchange(C open, int operation) throws IOException;

    abstract void disconnect(C open);

    /** An error response, after which the connection remains usable. */
    static final class ErrorResponse extends IOException {
        private static final long serialVersionUID = 1;

        ErrorResponse(String response) {
            super(response);
        }
    }

    @Override
    public final void call(int operation) throws IOException {
        C reused = connection;
        try {
            connection = reused == null ? connect() : reused;
            exchange(connection, operation);
        } catch (ErrorResponse response) {
            throw response;
        } catch (IOException failure) {
            close();
            if (reused == null || !isClosure(failure)) {
                throw failure;
            }
            call(operation);
        }
    }

    private static boolean isClosure(IOException failure) {
        return failure instanceof EOFException
                || failure instanceof SocketException
                || (failure instanceof SSLException && !(failure.getCause() instanceof SocketTimeoutException));
    }

    @Override
    public final void close() {
        if (connection != null) {
            disconnect(connection);
            connection = null;
        }
    }
}
