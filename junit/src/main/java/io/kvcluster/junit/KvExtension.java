package io.kvcluster.junit;

import io.kvcluster.client.Kv;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Implements {@link WithKvStore}. */
final class KvExtension implements BeforeEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace CLIENTS = ExtensionContext.Namespace.create(KvExtension.class);

    @Override
    public void beforeEach(ExtensionContext context) {
        TestStore.shared().clear();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == Kv.class || type == TestStore.class;
    }

    /** JUnit closes the client together with its context. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        if (parameter.getParameter().getType() == TestStore.class) {
            return TestStore.shared();
        }
        Kv client = TestStore.shared().connect();
        context.getStore(CLIENTS).put(client, client);
        return client;
    }
}
