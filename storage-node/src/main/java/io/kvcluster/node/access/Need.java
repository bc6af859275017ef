package io.kvcluster.node.access;

/** A permission that a check needs, with its wording in errors. Errors never quote the key. */
enum Need {
    RULE("Any", "has no access rule"),
    READ("Read", "lacks the permission Read for this key or prefix"),
    READ_FOR_CONDITION("Read", "lacks the permission Read for this key, which a conditional write needs"),
    READ_ALL("Read", "lacks the permission Read for all keys, which listing a partition needs"),
    WRITE("Write", "lacks the permission Write for this key"),
    REPLICATE("Replicate", "lacks the permission Replicate"),
    SCRIPT("Script", "lacks the permission Script"),
    UNDO("Undo", "lacks one of the permissions Undo, Read and Write for this key or prefix, which an undo needs"),
    ADMIN("Admin", "lacks the permission Admin");

    final String permission;
    final String problem;

    Need(String permission, String problem) {
        this.permission = permission;
        this.problem = problem;
    }
}
