/** Mutating webhooks: the choice of those that a write concerns, the call, and the meaning of the answer. */
@NullMarked
package io.kvcluster.kubeapi.webhook;

import org.jspecify.annotations.NullMarked;
