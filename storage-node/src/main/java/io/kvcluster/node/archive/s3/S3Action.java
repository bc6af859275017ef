package io.kvcluster.node.archive.s3;

/** The kinds of request that an archive sends. */
enum S3Action {
    PUT("write", "s3:PutObject"),
    GET("read", "s3:GetObject"),
    LIST("list", "s3:ListBucket"),
    DELETE("delete", "s3:DeleteObject");

    final String verb;
    final String permission;

    S3Action(String verb, String permission) {
        this.verb = verb;
        this.permission = permission;
    }
}
