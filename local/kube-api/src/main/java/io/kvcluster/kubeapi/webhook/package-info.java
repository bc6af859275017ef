/**
 * Mutating admission webhooks: matching a write to webhooks, calling them and applying their responses. {@link
 * io.kvcluster.kubeapi.webhook.Webhooks} is the entry point. Calls block the requesting thread and never run on the
 * store thread.
 */
@NullMarked
package io.kvcluster.kubeapi.webhook;

import org.jspecify.annotations.NullMarked;
