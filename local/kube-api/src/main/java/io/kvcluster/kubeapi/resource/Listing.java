package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** The objects of a collection at one revision. Do not modify them. */
public record Listing(List<ObjectNode> items, long revision) {}
