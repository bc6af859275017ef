/** Tests graceful node shutdown from the client's side, with the real client and the real client port in one process. */
@NullMarked
package io.kvcluster.e2e.drain;

import org.jspecify.annotations.NullMarked;
