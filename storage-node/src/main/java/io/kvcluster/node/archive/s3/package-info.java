/**
 * The backup archive on S3 or a compatible server. This is the only package that uses the AWS SDK, which is loaded with
 * the first request.
 */
@NullMarked
package io.kvcluster.node.archive.s3;

import org.jspecify.annotations.NullMarked;
