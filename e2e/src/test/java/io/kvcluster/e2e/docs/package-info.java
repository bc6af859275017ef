/**
 * Generates the reference pages of the manual and checks the links in all Markdown files. The tests need no cluster.
 * {@code make docs} rewrites the generated pages.
 */
@NullMarked
package io.kvcluster.e2e.docs;

import org.jspecify.annotations.NullMarked;
