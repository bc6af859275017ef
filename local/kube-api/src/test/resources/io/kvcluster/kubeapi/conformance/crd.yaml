apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.conformance.kvcluster.io}
spec:
  group: conformance.kvcluster.io
  scope: Namespaced
  names: {kind: Widget, plural: widgets, singular: widget, shortNames: [wd]}
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - {name: Size, type: string, jsonPath: .spec.size}
    - {name: Replicas, type: integer, jsonPath: .spec.replicas}
    - {name: Note, type: string, jsonPath: '.status.conditions[?(@.type=="Note")].status', priority: 1}
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
    subresources: {status: {}, scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}}
    schema:
      openAPIV3Schema:
        type: object
        x-kubernetes-validations:
        - {rule: "self.metadata.name.size() <= 30", message: "name must have at most 30 characters"}
        properties:
          spec:
            type: object
            required: [size]
            x-kubernetes-validations:
            - {rule: "self.factor <= self.replicas", message: "factor must not exceed replicas"}
            - {rule: "!has(oldSelf.limit) || (has(self.limit) && quantity(self.limit).compareTo(quantity(oldSelf.limit)) >= 0)", message: "limit may only grow"}
            properties:
              replicas: {type: integer, format: int32, minimum: 0, maximum: 7.0, default: 3}
              factor: {type: integer, minimum: 1, default: 1}
              size: {type: string, minLength: 1, maxLength: 8, pattern: "^[a-z]+$"}
              limit: {type: string, maxLength: 20}
              mode: {type: string, enum: [A, B], default: A}
              flag: {type: boolean}
              fixed: {type: integer, default: 64, x-kubernetes-validations: [{rule: "self == oldSelf", message: "fixed is immutable"}]}
              zones: {type: array, maxItems: 2, minItems: 1, x-kubernetes-list-type: set, items: {type: string}}
              parts: {type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [name], items: {type: object, required: [name], properties: {name: {type: string}, v: {type: integer}}}}
              any: {x-kubernetes-int-or-string: true}
              free: {type: object, x-kubernetes-preserve-unknown-fields: true}
              timeout: {type: string, maxLength: 10, x-kubernetes-validations: [{rule: "duration(self) <= duration('1m')", messageExpression: "'timeout ' + self + ' is longer than 1m'", reason: FieldValueForbidden}]}
              tags: {type: object, maxProperties: 2, additionalProperties: {type: string, maxLength: 5}}
          status:
            type: object
            properties:
              replicas: {type: integer}
              note: {type: string}
              conditions: {type: array, x-kubernetes-list-type: map, x-kubernetes-list-map-keys: [type], items: {type: object, required: [type], properties: {type: {type: string}, status: {type: string}}}}
