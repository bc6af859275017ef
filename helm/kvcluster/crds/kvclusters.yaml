# Generated from io.kvcluster.crd.KvCluster by make crds. Do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    kvcluster.io/revision: "6"
  name: kvclusters.kvcluster.io
spec:
  group: kvcluster.io
  names:
    kind: KvCluster
    categories:
    - kv
    plural: kvclusters
    shortNames:
    - kvc
    singular: kvcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.ready
      name: READY
      type: string
    - jsonPath: .spec.replicationFactor
      name: RF
      type: integer
    - jsonPath: .status.quorums
      name: R/W
      type: string
    - jsonPath: .spec.mode
      name: MODE
      type: string
    - jsonPath: .status.leader
      name: LEADER
      type: string
    - jsonPath: .status.ring.epoch
      name: EPOCH
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Available")].status
      name: AVAILABLE
      type: string
    - jsonPath: .status.conditions[?(@.type=="Degraded")].status
      name: DEGRADED
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    - jsonPath: .status.ring.underReplicatedPartitions
      name: UNDER-REPLICATED
      priority: 1
      type: integer
    - jsonPath: .status.version
      name: VERSION
      priority: 1
      type: string
    name: v1beta1
    schema:
      openAPIV3Schema:
        description: 'A replicated key-value store: storage pods, the ring that spreads
          keys over them, and their volumes.'
        properties:
          spec:
            properties:
              conflictResolution:
                default: LastWriterWins
                description: What becomes of concurrent writes to a key. LastWriterWins
                  keeps the one with the greatest version; Siblings keeps all until
                  a write that has seen them; Custom merges them by the resolver that
                  resolver names.
                enum:
                - Custom
                - LastWriterWins
                - Siblings
                type: string
              defaultConsistency:
                default: Eventual
                description: The consistency level of requests that name none. Strong
                  needs conflictResolution LastWriterWins.
                enum:
                - All
                - Eventual
                - Local
                - One
                - Quorum
                - Strong
                type: string
              durability:
                default: Fsync
                description: 'When a write is acknowledged. Fsync: after the log is
                  forced to disk. Periodic: before; a crash of the machine can lose
                  the last fsyncIntervalMillis of that replica.'
                enum:
                - Fsync
                - Periodic
                type: string
              electionTimeoutMillis:
                description: 'How long a Raft follower waits for its leader before
                  it starts an election, in milliseconds. Raise it if slow disks or
                  networks cause needless elections; failover then takes longer. Absent:
                  500. Changing it restarts the pods one at a time.'
                maximum: 30000.0
                minimum: 500.0
                type: integer
              faultInjection:
                description: Faults on purpose, for experiments with mode SingleLeader.
                  A Warning condition says that they are on.
                properties:
                  replicationDelay:
                    description: The leader sends writes to its followers so much
                      later, by chance between min and max. Votes and heartbeats are
                      not delayed.
                    properties:
                      max:
                        description: 'At most so long: 0ms to 10s. Absent: as min.'
                        pattern: ^[0-9]{1,5}(ms|s)$
                        type: string
                        x-kubernetes-validations:
                        - message: a replication delay may be at most 10s
                          reason: FieldValueInvalid
                          rule: duration(self) <= duration('10s')
                      members:
                        description: Followers with bounds of their own.
                        items:
                          properties:
                            max:
                              description: As above.
                              pattern: ^[0-9]{1,5}(ms|s)$
                              type: string
                              x-kubernetes-validations:
                              - message: a replication delay may be at most 10s
                                reason: FieldValueInvalid
                                rule: duration(self) <= duration('10s')
                              - message: a replication delay may be at most 10s
                                reason: FieldValueInvalid
                                rule: duration(self) <= duration('10s')
                            min:
                              description: As above.
                              pattern: ^[0-9]{1,5}(ms|s)$
                              type: string
                              x-kubernetes-validations:
                              - message: a replication delay may be at most 10s
                                reason: FieldValueInvalid
                                rule: duration(self) <= duration('10s')
                              - message: a replication delay may be at most 10s
                                reason: FieldValueInvalid
                                rule: duration(self) <= duration('10s')
                            name:
                              description: The pod.
                              maxLength: 63
                              minLength: 1
                              type: string
                          type: object
                        maxItems: 7
                        type: array
                      min:
                        description: 'At least so long: 0ms to 10s. Absent: 0ms.'
                        pattern: ^[0-9]{1,5}(ms|s)$
                        type: string
                        x-kubernetes-validations:
                        - message: a replication delay may be at most 10s
                          reason: FieldValueInvalid
                          rule: duration(self) <= duration('10s')
                    type: object
                type: object
              fsyncIntervalMillis:
                description: 'With durability Periodic: how often the log is forced,
                  in milliseconds.'
                maximum: 10000.0
                minimum: 1.0
                type: integer
              healing:
                default:
                  downAfter: 5s
                  replaceAfter: 5m
                description: How failures are noticed.
                properties:
                  downAfter:
                    default: 5s
                    description: 'A member that was not heard of for this long is
                      shown as down: 2s to 10m.'
                    maxLength: 12
                    minLength: 2
                    pattern: ^[1-9][0-9]{0,8}(ms|s|m)$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.healing.downAfter must be from 2s to 10m
                      messageExpression: '''spec.healing.downAfter is '' + self +
                        '' but must be from 2s to 10m'''
                      reason: FieldValueInvalid
                      rule: duration(self) >= duration('2s') && duration(self) <=
                        duration('10m')
                  replaceAfter:
                    default: 5m
                    description: 'A member that is down for this long is given up:
                      its partitions move to others, where that leaves no fewer than
                      replicationFactor members. When it returns it is emptied and
                      joins anew. 10s to 168h, at least downAfter.'
                    maxLength: 12
                    minLength: 2
                    pattern: ^[1-9][0-9]{0,8}(ms|s|m|h)$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.healing.replaceAfter must be from 10s to 168h
                      messageExpression: '''spec.healing.replaceAfter is '' + self
                        + '' but must be from 10s to 168h'''
                      reason: FieldValueInvalid
                      rule: duration(self) >= duration('10s') && duration(self) <=
                        duration('168h')
                type: object
              image:
                description: 'Image of the storage pods. Absent: the one that belongs
                  to the operator''s version.'
                maxLength: 512
                minLength: 1
                pattern: ^[^\s]+$
                type: string
              imagePullPolicy:
                default: IfNotPresent
                description: When the kubelet pulls the image.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              mode:
                default: Leaderless
                description: 'How replicas agree. Leaderless: any replica coordinates,
                  quorums decide. SingleLeader: one member takes all writes, and quorums.write
                  copies make one; replicationFactor equals replicas. It can be changed
                  while the cluster is in use.'
                enum:
                - Leaderless
                - SingleLeader
                type: string
              partitions:
                default: 64
                description: Parts of the key space, the unit of placement. A power
                  of two. Immutable.
                maximum: 1024.0
                minimum: 8.0
                type: integer
                x-kubernetes-validations:
                - message: spec.partitions must be a power of two from 8 to 1024
                  messageExpression: '''spec.partitions is '' + (self > 9999 ? ''over
                    9999'' : (self >= 1000 ? ''0123456789''.substring(self / 1000
                    % 10, self / 1000 % 10 + 1) : '''') + (self >= 100 ? ''0123456789''.substring(self
                    / 100 % 10, self / 100 % 10 + 1) : '''') + (self >= 10 ? ''0123456789''.substring(self
                    / 10 % 10, self / 10 % 10 + 1) : '''') + ''0123456789''.substring(self
                    % 10, self % 10 + 1)) + '' but must be a power of two from 8 to
                    1024'''
                  reason: FieldValueInvalid
                  rule: self in [8, 16, 32, 64, 128, 256, 512, 1024]
                - message: 'spec.partitions is immutable: with another number, keys
                    would belong to other partitions'
                  messageExpression: '''spec.partitions is immutable: it was '' +
                    (oldSelf >= 1000 ? ''0123456789''.substring(oldSelf / 1000 % 10,
                    oldSelf / 1000 % 10 + 1) : '''') + (oldSelf >= 100 ? ''0123456789''.substring(oldSelf
                    / 100 % 10, oldSelf / 100 % 10 + 1) : '''') + (oldSelf >= 10 ?
                    ''0123456789''.substring(oldSelf / 10 % 10, oldSelf / 10 % 10
                    + 1) : '''') + ''0123456789''.substring(oldSelf % 10, oldSelf
                    % 10 + 1) + '' and cannot become '' + (self > 9999 ? ''over 9999''
                    : (self >= 1000 ? ''0123456789''.substring(self / 1000 % 10, self
                    / 1000 % 10 + 1) : '''') + (self >= 100 ? ''0123456789''.substring(self
                    / 100 % 10, self / 100 % 10 + 1) : '''') + (self >= 10 ? ''0123456789''.substring(self
                    / 10 % 10, self / 10 % 10 + 1) : '''') + ''0123456789''.substring(self
                    % 10, self % 10 + 1)) + '', keys would belong to other partitions'''
                  reason: FieldValueInvalid
                  rule: self == oldSelf
              paused:
                default: false
                description: 'True: the operator observes and reports, but changes
                  nothing. Deletion still works.'
                type: boolean
              podTemplate:
                description: Overlay on the pod template that the operator makes (strategic
                  merge; the storage container is named storage-node). It cannot change
                  the operator's own labels, ports, environment or data volume.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              quorums:
                description: 'Quorums of level eventual. Level quorum always asks
                  a majority, level all every replica. Absent: a majority of replicationFactor.
                  read + write <= replicationFactor is allowed and shown as a Warning
                  condition: reads may then miss acknowledged writes. With mode SingleLeader,
                  write is the number of copies that make a write at any level, and
                  read says nothing.'
                properties:
                  read:
                    description: 'Replicas that answer a read. At most replicationFactor.
                      Absent: a majority.'
                    maximum: 7.0
                    minimum: 1.0
                    type: integer
                  write:
                    description: 'Replicas that acknowledge a write. At most replicationFactor.
                      Absent: a majority.'
                    maximum: 7.0
                    minimum: 1.0
                    type: integer
                type: object
              replicas:
                default: 3
                description: Storage pods, spread over the zones in turn.
                maximum: 256.0
                minimum: 1.0
                type: integer
              replicationFactor:
                default: 3
                description: Copies of each key. At most replicas.
                maximum: 7.0
                minimum: 1.0
                type: integer
              resolver:
                description: 'With conflictResolution Custom, and only then: the name
                  of a ConflictResolver in a jar of the pods'' resolver directory,
                  /resolvers, which podTemplate mounts.'
                maxLength: 63
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              resources:
                description: Requests and limits of the storage container, in place
                  of the defaults, which request 100m of cpu and 512Mi of memory.
                  podTemplate, where it names the same, goes first.
                properties:
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      x-kubernetes-int-or-string: true
                    description: What the container may use at most. The process sizes
                      its memory by limits.memory; less than 512Mi is too small for
                      it.
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      x-kubernetes-int-or-string: true
                    description: 'What the machine keeps free for the pod, such as
                      cpu: 500m, memory: 1Gi.'
                    type: object
                type: object
              stopped:
                default: false
                description: 'True: no storage pod runs. Volumes and ring stay, nobody
                  takes the members'' place, and false starts them again with their
                  data.'
                type: boolean
              storage:
                default:
                  size: 10Gi
                  reclaim: Retain
                description: The volume of each pod.
                properties:
                  reclaim:
                    default: Retain
                    description: 'What becomes of the volume claims when the KvCluster
                      is deleted. Retain: kept, and found again by a KvCluster of
                      the same name. Delete: deleted. Quarantine: kept and labelled,
                      and not used again until a human removes the label.'
                    enum:
                    - Delete
                    - Quarantine
                    - Retain
                    type: string
                  size:
                    default: 10Gi
                    description: Size of each volume, a quantity such as 10Gi, or
                      a number of bytes. May only grow.
                    maxLength: 24
                    minLength: 1
                    pattern: ^[0-9]{1,15}(\.[0-9]{1,3})?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.storage.size must be at least 64Mi
                      messageExpression: '''spec.storage.size is '' + string(self)
                        + '' but must be at least 64Mi'''
                      reason: FieldValueInvalid
                      rule: quantity(string(self)).compareTo(quantity('64Mi')) >=
                        0
                    - message: spec.storage.size may only grow
                      messageExpression: '''spec.storage.size may only grow: it was
                        '' + string(oldSelf) + '' and cannot become '' + string(self)'
                      reason: FieldValueForbidden
                      rule: quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        >= 0
                  storageClassName:
                    description: 'Storage class. Absent: the default of the Kubernetes
                      cluster. Immutable.'
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .storageClassName
                  message: 'spec.storage.storageClassName is immutable: existing volumes
                    keep their class'
                  reason: FieldValueForbidden
                  rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                    && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
              topology:
                description: 'The zones to spread over, one StatefulSet for each.
                  Absent: one StatefulSet, no zones.'
                properties:
                  key:
                    default: topology.kubernetes.io/zone
                    description: Node label that holds the zone. Immutable.
                    maxLength: 253
                    minLength: 1
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.topology.key is immutable
                      reason: FieldValueForbidden
                      rule: self == oldSelf
                  zones:
                    description: Values of the label. Pods are dealt to them in turn.
                      Zones can be added. One without members can be taken away again;
                      one with members is held until it is named again.
                    items:
                      maxLength: 63
                      minLength: 1
                      pattern: ^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-validations:
                    - message: spec.topology.zones names a zone twice; each zone may
                        be named once
                      reason: FieldValueInvalid
                      rule: self.all(z, self.exists_one(y, y == z))
                required:
                - zones
                type: object
            type: object
            x-kubernetes-validations:
            - fieldPath: .replicationFactor
              message: replicationFactor must be at most replicas
              messageExpression: '''spec.replicationFactor is '' + ''0123456789''.substring(self.replicationFactor,
                self.replicationFactor + 1) + '' but must be at most spec.replicas,
                which is '' + (self.replicas > 999 ? ''over 999'' : (self.replicas
                >= 100 ? ''0123456789''.substring(self.replicas / 100 % 10, self.replicas
                / 100 % 10 + 1) : '''') + (self.replicas >= 10 ? ''0123456789''.substring(self.replicas
                / 10 % 10, self.replicas / 10 % 10 + 1) : '''') + ''0123456789''.substring(self.replicas
                % 10, self.replicas % 10 + 1))'
              reason: FieldValueInvalid
              rule: self.replicationFactor <= self.replicas
            - fieldPath: .quorums
              message: quorums.read must be at most replicationFactor
              messageExpression: '''spec.quorums.read is '' + ''0123456789''.substring(self.quorums.read,
                self.quorums.read + 1) + '' but must be at most spec.replicationFactor,
                which is '' + ''0123456789''.substring(self.replicationFactor, self.replicationFactor
                + 1)'
              reason: FieldValueInvalid
              rule: '!has(self.quorums) || !has(self.quorums.read) || self.quorums.read
                <= self.replicationFactor'
            - fieldPath: .quorums
              message: quorums.write must be at most replicationFactor
              messageExpression: '''spec.quorums.write is '' + ''0123456789''.substring(self.quorums.write,
                self.quorums.write + 1) + '' but must be at most spec.replicationFactor,
                which is '' + ''0123456789''.substring(self.replicationFactor, self.replicationFactor
                + 1)'
              reason: FieldValueInvalid
              rule: '!has(self.quorums) || !has(self.quorums.write) || self.quorums.write
                <= self.replicationFactor'
            - fieldPath: .replicationFactor
              message: 'with mode SingleLeader each member holds every key: replicationFactor
                must equal replicas'
              messageExpression: '''spec.replicationFactor is '' + ''0123456789''.substring(self.replicationFactor,
                self.replicationFactor + 1) + '' but must equal spec.replicas, which
                is '' + (self.replicas > 999 ? ''over 999'' : (self.replicas >= 100
                ? ''0123456789''.substring(self.replicas / 100 % 10, self.replicas
                / 100 % 10 + 1) : '''') + (self.replicas >= 10 ? ''0123456789''.substring(self.replicas
                / 10 % 10, self.replicas / 10 % 10 + 1) : '''') + ''0123456789''.substring(self.replicas
                % 10, self.replicas % 10 + 1)) + '', with spec.mode SingleLeader:
                each member holds every key'''
              reason: FieldValueInvalid
              rule: self.mode != 'SingleLeader' || self.replicationFactor == self.replicas
            - fieldPath: .mode
              message: 'spec.mode can be SingleLeader only when spec.conflictResolution
                is LastWriterWins: one leader keeps one value of a key'
              reason: FieldValueInvalid
              rule: self.mode != 'SingleLeader' || self.conflictResolution == 'LastWriterWins'
            - fieldPath: .faultInjection
              message: 'spec.faultInjection needs spec.mode SingleLeader: it delays
                what the leader sends'
              reason: FieldValueInvalid
              rule: '!has(self.faultInjection) || self.mode == ''SingleLeader'''
            - fieldPath: .replicas
              message: replicas must be at most partitions
              messageExpression: '''spec.replicas is '' + (self.replicas > 999 ? ''over
                999'' : (self.replicas >= 100 ? ''0123456789''.substring(self.replicas
                / 100 % 10, self.replicas / 100 % 10 + 1) : '''') + (self.replicas
                >= 10 ? ''0123456789''.substring(self.replicas / 10 % 10, self.replicas
                / 10 % 10 + 1) : '''') + ''0123456789''.substring(self.replicas %
                10, self.replicas % 10 + 1)) + '' but must be at most spec.partitions,
                which is '' + (self.partitions > 9999 ? ''over 9999'' : (self.partitions
                >= 1000 ? ''0123456789''.substring(self.partitions / 1000 % 10, self.partitions
                / 1000 % 10 + 1) : '''') + (self.partitions >= 100 ? ''0123456789''.substring(self.partitions
                / 100 % 10, self.partitions / 100 % 10 + 1) : '''') + (self.partitions
                >= 10 ? ''0123456789''.substring(self.partitions / 10 % 10, self.partitions
                / 10 % 10 + 1) : '''') + ''0123456789''.substring(self.partitions
                % 10, self.partitions % 10 + 1)) + '': a pod without a partition does
                nothing'''
              reason: FieldValueInvalid
              rule: self.replicas <= self.partitions
            - fieldPath: .topology
              message: topology.zones must not name more zones than replicas
              messageExpression: '''spec.topology.zones names '' + (size(self.topology.zones)
                >= 10 ? ''0123456789''.substring(size(self.topology.zones) / 10 %
                10, size(self.topology.zones) / 10 % 10 + 1) : '''') + ''0123456789''.substring(size(self.topology.zones)
                % 10, size(self.topology.zones) % 10 + 1) + '' zones but spec.replicas
                is '' + (self.replicas > 999 ? ''over 999'' : (self.replicas >= 100
                ? ''0123456789''.substring(self.replicas / 100 % 10, self.replicas
                / 100 % 10 + 1) : '''') + (self.replicas >= 10 ? ''0123456789''.substring(self.replicas
                / 10 % 10, self.replicas / 10 % 10 + 1) : '''') + ''0123456789''.substring(self.replicas
                % 10, self.replicas % 10 + 1)) + '': each zone needs at least one
                pod'''
              reason: FieldValueInvalid
              rule: '!has(self.topology) || size(self.topology.zones) <= self.replicas'
            - fieldPath: .topology
              message: spec.topology cannot be added or removed once the cluster exists
              reason: FieldValueForbidden
              rule: has(self.topology) == has(oldSelf.topology)
            - fieldPath: .healing
              message: spec.healing.replaceAfter must be at least spec.healing.downAfter
              messageExpression: '''spec.healing.replaceAfter is '' + self.healing.replaceAfter
                + '' but must be at least spec.healing.downAfter, '' + self.healing.downAfter'
              reason: FieldValueInvalid
              rule: '!has(self.healing) || duration(self.healing.replaceAfter) >=
                duration(self.healing.downAfter)'
            - fieldPath: .fsyncIntervalMillis
              message: 'spec.fsyncIntervalMillis must be given when spec.durability
                is Periodic, and only then: Fsync forces the log before each acknowledgement'
              reason: FieldValueInvalid
              rule: 'self.durability == ''Periodic'' ? has(self.fsyncIntervalMillis)
                : !has(self.fsyncIntervalMillis)'
            - fieldPath: .resolver
              message: 'spec.resolver must be given when spec.conflictResolution is
                Custom, and only then: it names the resolver'
              reason: FieldValueInvalid
              rule: 'self.conflictResolution == ''Custom'' ? has(self.resolver) :
                !has(self.resolver)'
            - fieldPath: .defaultConsistency
              message: 'spec.defaultConsistency can be Strong only when spec.conflictResolution
                is LastWriterWins: a Raft group keeps one value of a key'
              reason: FieldValueInvalid
              rule: self.defaultConsistency != 'Strong' || self.conflictResolution
                == 'LastWriterWins'
          status:
            properties:
              blockedBy:
                description: 'What the operator waits for: each with what would end
                  the wait.'
                items:
                  properties:
                    check:
                      description: The rule that holds things up, in CamelCase.
                      type: string
                    message:
                      description: What is found, a sentence.
                      type: string
                    nextCheck:
                      description: 'When it is looked at again: an interval or an
                        event.'
                      type: string
                    object:
                      description: What it is about, as Kind/name or a field.
                      type: string
                    remedy:
                      description: What would end the wait.
                      type: string
                    since:
                      description: Since when, RFC 3339.
                      type: string
                  type: object
                type: array
              conditions:
                items:
                  properties:
                    lastTransitionTime:
                      type: string
                    message:
                      type: string
                    observedGeneration:
                      type: integer
                    reason:
                      type: string
                    status:
                      type: string
                    type:
                      type: string
                  required:
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              leader:
                description: 'With mode SingleLeader: the pod that takes all writes;
                  absent while there is none, and without that mode.'
                type: string
              members:
                items:
                  properties:
                    address:
                      description: Address of the pod now; absent while it has none.
                      type: string
                    epoch:
                      description: Epoch of the ring that it uses, as reported last.
                      type: integer
                    live:
                      description: Whether the operator hears of it.
                      type: boolean
                    name:
                      description: The pod.
                      type: string
                    ownedPartitions:
                      description: Partitions that it holds by the ring.
                      type: integer
                    problem:
                      description: 'Why a live member does not serve fully: NotServing,
                        ClockSkew, MembersDisconnected, DiskFull, ReplicasSuspect
                        or LeaderUnreachable. Absent if it is healthy or not live.'
                      type: string
                    since:
                      description: Since when live has its value, RFC 3339.
                      type: string
                    state:
                      description: State in the ring (NORMAL), or what stands in the
                        way of it (PENDING, LOST_STORE).
                      type: string
                    storeId:
                      description: Identity of the data directory. Absent until the
                        node reported it.
                      type: string
                    zone:
                      type: string
                  type: object
                type: array
              observedGeneration:
                description: metadata.generation of the spec that this status is about.
                type: integer
              operation:
                description: The change of members, copies or quorums that is under
                  way; absent when there is none.
                properties:
                  blockedBy:
                    description: What the next step waits for; absent while one is
                      being done.
                    type: string
                  bytesLeft:
                    description: About what is left to copy, bytes.
                    type: integer
                  bytesTotal:
                    description: 'About what is copied in all, bytes: the most that
                      was left at any moment.'
                    type: integer
                  copiesDone:
                    description: Copies of partitions that members got completely.
                    type: integer
                  copiesTotal:
                    description: Copies of partitions that members get in all, as
                      far as is known.
                    type: integer
                  goal:
                    description: What the ring is to become.
                    type: string
                  joining:
                    description: Pods that are to become members.
                    items:
                      type: string
                    type: array
                  leaving:
                    description: Members that are to leave.
                    items:
                      type: string
                    type: array
                  lowestCopies:
                    description: 'The fewest replicas, of those that there are, that
                      a partition has on the way: a move itself takes none away.'
                    type: integer
                  partitionsMoving:
                    description: Partitions that the ring moves now.
                    type: integer
                  since:
                    description: Since when it is under way, RFC 3339.
                    type: string
                  type:
                    description: ScaleUp, ScaleDown, ChangeCopies, ChangeQuorums,
                      Replace or Rebalance.
                    type: string
                type: object
              phase:
                description: The state in a word, for people; programs read conditions.
                type: string
              quorums:
                description: Read/write quorum of level eventual.
                type: string
              ready:
                description: readyReplicas / spec.replicas.
                type: string
              readyReplicas:
                description: Storage pods that are ready.
                type: integer
              replicas:
                description: Storage pods that exist.
                type: integer
              ring:
                description: The ring as the ConfigMap holds it.
                properties:
                  clusterId:
                    description: Made with the first ring, also a label of every volume
                      claim.
                    type: string
                  epoch:
                    description: Version of the ring; 0 before the first.
                    type: integer
                  partitions:
                    description: Number of partitions.
                    type: integer
                  underReplicatedPartitions:
                    description: Partitions with fewer live replicas than the replication
                      factor.
                    type: integer
                type: object
              selector:
                description: Label selector of the storage pods.
                type: string
              version:
                description: Version of the storage software; several while they are
                  mixed.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'metadata.name may have at most 30 characters: the names of pods
            and volumes are made of it'
          rule: size(self.metadata.name) <= 30
        - message: 'metadata.name must start with a letter, end with a letter or digit
            and consist of a-z, 0-9 and -: Services are named after it'
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
