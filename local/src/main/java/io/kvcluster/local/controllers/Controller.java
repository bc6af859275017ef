package io.kvcluster.local.controllers;

import io.kvcluster.kubeapi.resource.Resources;

/** Reconciles all objects that it is responsible for. Each call reads the current state from the API server. */
interface Controller {
    void reconcile(Resources resources);
}
