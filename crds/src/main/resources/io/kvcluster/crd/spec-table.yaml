# Valid and invalid KvClusters. Every API server and the operator's own validation must give these verdicts.
# Fields: see io.kvcluster.crd.SpecTable. With `before`, that spec exists and is updated to `spec`.
cases:
- title: "an empty spec gets every default"
  spec: {}
  verdict: accepted
  defaulted: {"replicas": 3, "replicationFactor": 3, "mode": "Leaderless", "conflictResolution": "LastWriterWins", "partitions": 64, "imagePullPolicy": "IfNotPresent", "storage.size": "10Gi", "storage.reclaim": "Retain", "durability": "Fsync", "healing.downAfter": "5s", "healing.replaceAfter": "5m", "paused": false}
- title: "a partly given storage gets the other defaults"
  spec: {storage: {size: 1Gi}}
  verdict: accepted
  defaulted: {"storage.reclaim": "Retain"}
- title: "zones get the well-known label"
  spec: {topology: {zones: [zone-a, zone-b, zone-c]}}
  verdict: accepted
  defaulted: {"topology.key": "topology.kubernetes.io/zone"}
- title: "everything at once"
  spec: {replicas: 5, replicationFactor: 3, quorums: {read: 2, write: 2}, mode: Leaderless, defaultConsistency: Quorum, conflictResolution: Siblings, partitions: 128, topology: {key: example.com/rack, zones: [r1, r2, r3]}, image: "registry.example/kvcluster/storage-node:1", imagePullPolicy: Always, podTemplate: {metadata: {annotations: {a: b}}, spec: {containers: [{name: storage-node, resources: {limits: {memory: 1Gi}}}]}}, storage: {size: 10Gi, storageClassName: fast, reclaim: Delete}, durability: Periodic, fsyncIntervalMillis: 10, healing: {downAfter: 5s}, paused: false}
  verdict: accepted
- title: "one pod with one copy"
  spec: {replicas: 1, replicationFactor: 1}
  verdict: accepted
- title: "weak quorums are allowed, with a warning later"
  spec: {quorums: {read: 1, write: 1}}
  verdict: accepted
- title: "only one quorum given"
  spec: {quorums: {write: 3}}
  verdict: accepted
- title: "the longest name"
  name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  spec: {}
  verdict: accepted
- title: "the shortest replaceAfter"
  spec: {healing: {downAfter: 10s, replaceAfter: 10s}}
  verdict: accepted
- title: "the longest replaceAfter"
  spec: {healing: {replaceAfter: 168h}}
  verdict: accepted
- title: "the shortest downAfter"
  spec: {healing: {downAfter: 2000ms}}
  verdict: accepted
- title: "the most partitions"
  spec: {partitions: 1024}
  verdict: accepted
- title: "a fractional size"
  spec: {storage: {size: 1.5Gi}}
  verdict: accepted
- title: "sizes are compared as quantities, not as text"
  before: {storage: {size: 900Gi}}
  spec: {storage: {size: 1Ti}}
  verdict: accepted
- title: "the same size in another unit"
  before: {storage: {size: 1Gi}}
  spec: {storage: {size: 1024Mi}}
  verdict: accepted
- title: "a zone may be taken away: the operator holds one that has members"
  before: {topology: {zones: [a, b, c]}}
  spec: {topology: {zones: [a, b]}}
  verdict: accepted
- title: "a zone may be added"
  before: {replicas: 4, topology: {zones: [a, b, c]}}
  spec: {replicas: 4, topology: {zones: [a, b, c, d]}}
  verdict: accepted
- title: "replicas may be changed: the operator holds it"
  before: {replicas: 3}
  spec: {replicas: 5}
  verdict: accepted
- title: "the longest zone name"
  spec: {topology: {zones: [zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz]}}
  verdict: accepted
- title: "no spec at all"
  verdict: refused
  message: ["spec", "Required value"]
- title: "no replicas"
  spec: {replicas: 0}
  verdict: refused
  message: ["spec.replicas", "at least 1", "spec.stopped"]
- title: "negative replicas"
  spec: {replicas: -1}
  verdict: refused
  message: ["spec.replicas", "-1", "at least 1"]
- title: "too many replicas"
  spec: {replicas: 257, partitions: 1024}
  verdict: refused
  message: ["spec.replicas", "257", "less than or equal to 256"]
- title: "more replicas than three digits tell"
  spec: {replicas: 12345}
  verdict: refused
  message: ["spec.replicas", "12345", "less than or equal to 256", "spec.replicas is over 999 but must be at most spec.partitions, which is 64"]
- title: "more partitions than four digits tell"
  spec: {partitions: 65536}
  verdict: refused
  message: ["spec.partitions", "65536", "spec.partitions is over 9999 but must be a power of two from 8 to 1024"]
- title: "replicas as text"
  spec: {replicas: many}
  verdict: refused
  message: ["spec.replicas", "integer"]
- title: "a fraction of a replica"
  spec: {replicas: 2.5}
  verdict: refused
  message: ["spec.replicas", "integer"]
- title: "more copies than pods"
  spec: {replicas: 2}
  verdict: refused
  message: ["spec.replicationFactor is 3 but must be at most spec.replicas, which is 2"]
- title: "too many copies"
  spec: {replicas: 9, replicationFactor: 8}
  verdict: refused
  message: ["spec.replicationFactor", "8", "less than or equal to 7"]
- title: "no copies"
  spec: {replicationFactor: 0}
  verdict: refused
  message: ["spec.replicationFactor", "greater than or equal to 1"]
- title: "a read quorum above the factor"
  spec: {quorums: {read: 4}}
  verdict: refused
  message: ["spec.quorums.read is 4 but must be at most spec.replicationFactor, which is 3"]
- title: "a write quorum above the factor"
  spec: {replicas: 3, replicationFactor: 2, quorums: {read: 1, write: 3}}
  verdict: refused
  message: ["spec.quorums.write is 3 but must be at most spec.replicationFactor, which is 2"]
- title: "a read quorum of none"
  spec: {quorums: {read: 0}}
  verdict: refused
  message: ["spec.quorums.read", "greater than or equal to 1"]
- title: "a single leader"
  spec: {mode: SingleLeader, replicas: 5, replicationFactor: 5, quorums: {write: 1}}
  verdict: accepted
- title: "a single leader from the defaults"
  spec: {mode: SingleLeader}
  verdict: accepted
- title: "a single leader of a cluster in use"
  before: {replicas: 3}
  spec: {replicas: 3, mode: SingleLeader}
  verdict: accepted
- title: "a single leader of members that do not hold every key"
  spec: {mode: SingleLeader, replicas: 5, replicationFactor: 3}
  verdict: refused
  message: ["spec.replicationFactor is 3 but must equal spec.replicas, which is 5, with spec.mode SingleLeader"]
- title: "a single leader where siblings are kept"
  spec: {mode: SingleLeader, conflictResolution: Siblings}
  verdict: refused
  message: ["spec.mode can be SingleLeader only when spec.conflictResolution is LastWriterWins"]
- title: "followers that lag on purpose"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {min: 0ms, max: 1000ms, members: [{name: demo-2, max: 3s}]}}}
  verdict: accepted
- title: "followers that lag on purpose, where there are none"
  spec: {faultInjection: {replicationDelay: {max: 1s}}}
  verdict: refused
  message: ["spec.faultInjection needs spec.mode SingleLeader"]
- title: "a delay that is too long"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {max: 11s}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.max"]
- title: "a shortest delay that is too long"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {min: 11s}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.min", "but must be from 0ms to 10s"]
- title: "a longest delay that is no duration"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {max: soon}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.max", "but must be a duration"]
- title: "a delay without a unit"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {min: "100"}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.min", "100"]
- title: "delays of more members than a single leader can have"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {members: [{name: a}, {name: b}, {name: c}, {name: d}, {name: e}, {name: f}, {name: g}, {name: h}]}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.members", "8", "7"]
- title: "a delay of a member without a name"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {members: [{name: ""}]}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.members[0].name"]
- title: "a member whose delay is too long"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {members: [{name: demo-1, max: 11s}]}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.members[0].max"]
- title: "a member whose shortest delay is too long"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {members: [{name: demo-1, min: 11s}]}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.members[0].min", "but must be from 0ms to 10s"]
- title: "a member whose longest delay is no duration"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {members: [{name: demo-1, max: soon}]}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.members[0].max", "but must be a duration"]
- title: "a member whose delay has no unit"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {members: [{name: demo-1, min: soon}]}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.members[0].min", "soon"]
- title: "a mode that does not exist"
  spec: {mode: MultiLeader}
  verdict: refused
  message: ["spec.mode", "MultiLeader", "Leaderless"]
- title: "Raft groups by default"
  spec: {defaultConsistency: Strong}
  verdict: accepted
- title: "Raft groups by default, where siblings are kept"
  spec: {defaultConsistency: Strong, conflictResolution: Siblings}
  verdict: refused
  message: ["spec.defaultConsistency can be Strong only when spec.conflictResolution is LastWriterWins"]
- title: "the Redis port with its defaults"
  spec: {resp: {}}
  verdict: accepted
  defaulted: {"resp.pipelineOrder": "Strict", "resp.allowFlushAll": false, "resp.splitLargeTransactions": false, "resp.scripts": false}
- title: "the Redis port where siblings are kept"
  spec: {resp: {}, conflictResolution: Siblings}
  verdict: refused
  message: ["spec.resp can be set only when spec.conflictResolution is LastWriterWins"]
- title: "a pipeline order that does not exist"
  spec: {resp: {pipelineOrder: Any}}
  verdict: refused
  message: ["spec.resp.pipelineOrder", "Any", "Strict"]
- title: "a level that does not exist"
  spec: {defaultConsistency: Serial}
  verdict: refused
  message: ["spec.defaultConsistency", "Serial", "Strong"]
- title: "a level in the wrong case"
  spec: {defaultConsistency: quorum}
  verdict: refused
  message: ["spec.defaultConsistency", "quorum"]
- title: "a conflict resolution that does not exist"
  spec: {conflictResolution: FirstWriterWins}
  verdict: refused
  message: ["spec.conflictResolution", "FirstWriterWins", "Siblings"]
- title: "a resolver of one's own"
  spec: {conflictResolution: Custom, resolver: lines-union}
  verdict: accepted
- title: "a resolver that is not named"
  spec: {conflictResolution: Custom}
  verdict: refused
  message: ["spec.resolver must be set when spec.conflictResolution is Custom, and omitted otherwise"]
- title: "a resolver that nobody would ask"
  spec: {conflictResolution: Siblings, resolver: lines-union}
  verdict: refused
  message: ["spec.resolver must be set when spec.conflictResolution is Custom, and omitted otherwise"]
- title: "a resolver without a usable name"
  spec: {conflictResolution: Custom, resolver: Lines_Union}
  verdict: refused
  message: ["spec.resolver", "Lines_Union"]
- title: "partitions that are no power of two"
  spec: {partitions: 100}
  verdict: refused
  message: ["spec.partitions is 100 but must be a power of two from 8 to 1024"]
- title: "too few partitions"
  spec: {partitions: 4}
  verdict: refused
  message: ["spec.partitions", "4", "greater than or equal to 8"]
- title: "too many partitions"
  spec: {partitions: 2048}
  verdict: refused
  message: ["spec.partitions", "2048", "less than or equal to 1024"]
- title: "more pods than partitions"
  spec: {replicas: 9, partitions: 8}
  verdict: refused
  message: ["spec.replicas is 9 but must be at most spec.partitions, which is 8"]
- title: "partitions are immutable"
  before: {partitions: 64}
  spec: {partitions: 128}
  verdict: refused
  message: ["spec.partitions is immutable: it was 64 and cannot become 128"]
- title: "no zone"
  spec: {topology: {zones: []}}
  verdict: refused
  message: ["spec.topology.zones"]
- title: "a topology without zones"
  spec: {topology: {key: rack}}
  verdict: refused
  message: ["spec.topology.zones", "Required value"]
- title: "a zone named twice"
  spec: {topology: {zones: [a, b, a]}}
  verdict: refused
  message: ["spec.topology.zones must not contain duplicates"]
- title: "more zones than pods"
  spec: {topology: {zones: [a, b, c, d]}}
  verdict: refused
  message: ["spec.topology.zones names 4 zones but spec.replicas is 3"]
- title: "too many zones"
  spec: {replicas: 17, topology: {zones: [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q]}}
  verdict: refused
  message: ["spec.topology.zones", "17", "16"]
- title: "a zone that is no label value"
  spec: {topology: {zones: ["zone a"]}}
  verdict: refused
  message: ["spec.topology.zones[0]", "zone a", "but must be"]
- title: "a zone name that is too long"
  spec: {topology: {zones: [zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz]}}
  verdict: refused
  message: ["spec.topology.zones[0]", "63"]
- title: "a topology added later"
  before: {}
  spec: {topology: {zones: [a]}}
  verdict: refused
  message: ["spec.topology cannot be added or removed"]
- title: "a topology removed"
  before: {topology: {zones: [a]}}
  spec: {}
  verdict: refused
  message: ["spec.topology cannot be added or removed"]
- title: "another topology key"
  before: {topology: {zones: [a]}}
  spec: {topology: {key: rack, zones: [a]}}
  verdict: refused
  message: ["spec.topology.key is immutable"]
- title: "a topology key that is no label's name"
  spec: {topology: {key: "my rack", zones: [a]}}
  verdict: refused
  message: ["spec.topology.key", "my rack", "but must be"]
- title: "an image of blanks"
  spec: {image: "a b"}
  verdict: refused
  message: ["spec.image", "but must be"]
- title: "an empty image"
  spec: {image: ""}
  verdict: refused
  message: ["spec.image", "at least 1"]
- title: "an unknown pull policy"
  spec: {imagePullPolicy: Sometimes}
  verdict: refused
  message: ["spec.imagePullPolicy", "Sometimes", "IfNotPresent"]
- title: "a size that is no quantity"
  spec: {storage: {size: large}}
  verdict: refused
  message: ["spec.storage.size", "large", "but must be"]
- title: "a negative size"
  spec: {storage: {size: -1Gi}}
  verdict: refused
  message: ["spec.storage.size", "but must be"]
- title: "a size that is too small"
  spec: {storage: {size: 1Mi}}
  verdict: refused
  message: ["spec.storage.size is 1Mi but must be at least 64Mi"]
- title: "a size without a unit that is too small"
  spec: {storage: {size: "10"}}
  verdict: refused
  message: ["spec.storage.size is 10 but must be at least 64Mi"]
- title: "a size as a number of bytes that is too small"
  spec: {storage: {size: 10}}
  verdict: refused
  message: ["spec.storage.size is 10 but must be at least 64Mi"]
- title: "a size as a number of bytes"
  spec: {storage: {size: 10737418240}}
  verdict: accepted
- title: "a number of bytes may follow a size in words, and grow"
  before: {storage: {size: 10Gi}}
  spec: {storage: {size: 10737418241}}
  verdict: accepted
- title: "what the storage container asks for"
  spec: {resources: {requests: {cpu: 2, memory: 1Gi}, limits: {memory: 2Gi}}}
  verdict: accepted
- title: "a cluster that is stopped"
  spec: {stopped: true}
  verdict: accepted
- title: "a smaller volume"
  before: {storage: {size: 1Ti}}
  spec: {storage: {size: 900Gi}}
  verdict: refused
  message: ["spec.storage.size may only grow: it was 1Ti and cannot become 900Gi"]
- title: "another storage class"
  before: {storage: {storageClassName: fast}}
  spec: {storage: {storageClassName: slow}}
  verdict: refused
  message: ["spec.storage.storageClassName is immutable"]
- title: "a storage class given later"
  before: {}
  spec: {storage: {storageClassName: slow}}
  verdict: refused
  message: ["spec.storage.storageClassName is immutable"]
- title: "a storage class that is no name"
  spec: {storage: {storageClassName: Fast_SSD}}
  verdict: refused
  message: ["spec.storage.storageClassName", "Fast_SSD", "but must be"]
- title: "an unknown reclaim policy"
  spec: {storage: {reclaim: Recycle}}
  verdict: refused
  message: ["spec.storage.reclaim", "Recycle", "Retain"]
- title: "a durability that does not exist"
  spec: {durability: Memory}
  verdict: refused
  message: ["spec.durability", "Memory", "Periodic"]
- title: "Periodic without an interval"
  spec: {durability: Periodic}
  verdict: refused
  message: ["spec.fsyncIntervalMillis must be set when spec.durability is Periodic"]
- title: "an interval without Periodic"
  spec: {fsyncIntervalMillis: 10}
  verdict: refused
  message: ["spec.fsyncIntervalMillis must be set when spec.durability is Periodic, and omitted otherwise"]
- title: "an interval of nothing"
  spec: {durability: Periodic, fsyncIntervalMillis: 0}
  verdict: refused
  message: ["spec.fsyncIntervalMillis", "greater than or equal to 1"]
- title: "the shortest election timeout"
  spec: {electionTimeoutMillis: 500}
  verdict: accepted
- title: "the longest election timeout"
  spec: {electionTimeoutMillis: 30000}
  verdict: accepted
- title: "an election timeout that is too short"
  spec: {electionTimeoutMillis: 499}
  verdict: refused
  message: ["spec.electionTimeoutMillis", "499", "greater than or equal to 500"]
- title: "an election timeout that is too long"
  spec: {electionTimeoutMillis: 30001}
  verdict: refused
  message: ["spec.electionTimeoutMillis", "30001", "less than or equal to 30000"]
- title: "an idempotency period of a day"
  spec: {idempotencyPeriod: 1d}
  verdict: accepted
- title: "an idempotency period that is too short"
  spec: {idempotencyPeriod: 9m}
  verdict: refused
  message: ["spec.idempotencyPeriod", "10m"]
- title: "an idempotency period that is no duration"
  spec: {idempotencyPeriod: daily}
  verdict: refused
  message: ["spec.idempotencyPeriod", "but must be a duration"]
- title: "a disabled warm-up"
  spec: {warmUpSeconds: 0}
  verdict: accepted
- title: "the longest warm-up"
  spec: {warmUpSeconds: 600}
  verdict: accepted
- title: "a negative warm-up"
  spec: {warmUpSeconds: -1}
  verdict: refused
  message: ["spec.warmUpSeconds", "-1", "greater than or equal to 0"]
- title: "a warm-up that is too long"
  spec: {warmUpSeconds: 601}
  verdict: refused
  message: ["spec.warmUpSeconds", "601", "less than or equal to 600"]
- title: "a downAfter that is no duration"
  spec: {healing: {downAfter: soon}}
  verdict: refused
  message: ["spec.healing.downAfter", "soon", "but must be"]
- title: "a downAfter below the report interval"
  spec: {healing: {downAfter: 500ms}}
  verdict: refused
  message: ["spec.healing.downAfter is 500ms but must be from 2s to 10m"]
- title: "a downAfter above the limit"
  spec: {healing: {downAfter: 11m}}
  verdict: refused
  message: ["spec.healing.downAfter is 11m but must be from 2s to 10m"]
- title: "a replaceAfter that is no duration"
  spec: {healing: {replaceAfter: never}}
  verdict: refused
  message: ["spec.healing.replaceAfter", "never", "but must be"]
- title: "a replaceAfter that is too short"
  spec: {healing: {replaceAfter: 9999ms}}
  verdict: refused
  message: ["spec.healing.replaceAfter is 9999ms but must be from 10s to 168h"]
- title: "a replaceAfter above the limit"
  spec: {healing: {replaceAfter: 169h}}
  verdict: refused
  message: ["spec.healing.replaceAfter is 169h but must be from 10s to 168h"]
- title: "a replaceAfter before a member is even down"
  spec: {healing: {downAfter: 30s, replaceAfter: 29s}}
  verdict: refused
  message: ["spec.healing.replaceAfter is 29s but must be at least spec.healing.downAfter, 30s"]
- title: "paused as text"
  spec: {paused: "yes"}
  verdict: refused
  message: ["spec.paused", "boolean"]
- title: "a pod template that is no object"
  spec: {podTemplate: none}
  verdict: refused
  message: ["spec.podTemplate", "object"]
- title: "a name that is too long"
  name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  spec: {}
  verdict: refused
  message: ["metadata.name may have at most 30 characters"]
- title: "a name that starts with a digit"
  name: 1kv
  spec: {}
  verdict: refused
  message: ["metadata.name must start with a letter"]
- title: "a name with a dot"
  name: kv.demo
  spec: {}
  verdict: refused
  message: ["metadata.name must start with a letter"]
- title: "a backup to a volume gets the defaults"
  spec: {backup: {volume: {claimName: backups}, schedule: {cron: "0 3 * * *"}}}
  verdict: accepted
  defaulted: {"backup.rpo": "30s", "backup.retention": "168h", "backup.bytesPerSecond": "20Mi", "backup.schedule.timeZone": "UTC", "backup.schedule.keepFor": "720h"}
- title: "a backup to S3 with every field"
  spec: {backup: {s3: {bucket: kv-backups, prefix: eu/prod, region: eu-central-1, secretName: s3-keys, endpoint: "https://minio.example.com:9000", pathStyle: true, serviceAccountAnnotations: {eks.amazonaws.com/role-arn: role}}, rpo: 10s, retention: 1h, bytesPerSecond: 1000000, schedule: {cron: "0 3 * * *", timeZone: Europe/Berlin, keepFor: 87600h}}}
  verdict: accepted
- title: "a restore to the latest recovery point"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo}}}
  verdict: accepted
- title: "a restore of a backup by cluster ID"
  spec: {bootstrap: {restore: {s3: {bucket: kv-backups}, clusterId: 0a1b2c3d, backup: nightly-7}}}
  verdict: accepted
- title: "a restore that may split transactions"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo, allowPartialTransactions: true}}}
  verdict: accepted
- title: "a restore to a time"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo, time: "2026-05-01T12:00:00.250+02:00"}}}
  verdict: accepted
- title: "a backup without a location"
  spec: {backup: {}}
  verdict: refused
  message: ["spec.backup must have exactly one of s3 and volume"]
- title: "a backup with two locations"
  spec: {backup: {volume: {claimName: backups}, s3: {bucket: kv-backups}}}
  verdict: refused
  message: ["spec.backup must have exactly one of s3 and volume"]
- title: "a backup without a bucket"
  spec: {backup: {s3: {prefix: prod}}}
  verdict: refused
  message: ["spec.backup.s3.bucket", "Required"]
- title: "a backup with an https URL as its bucket"
  spec: {backup: {s3: {bucket: "https://kvb"}}}
  verdict: refused
  message: ["spec.backup.s3.bucket", "https://kvb", "but must be"]
- title: "a backup with an invalid prefix"
  spec: {backup: {s3: {bucket: kv-backups, prefix: "../prod"}}}
  verdict: refused
  message: ["spec.backup.s3.prefix", "../prod", "but must be"]
- title: "a backup with an invalid region"
  spec: {backup: {s3: {bucket: kv-backups, region: "eu central"}}}
  verdict: refused
  message: ["spec.backup.s3.region", "eu central", "but must be"]
- title: "a backup with an invalid secretName"
  spec: {backup: {s3: {bucket: kv-backups, secretName: "S3_Keys"}}}
  verdict: refused
  message: ["spec.backup.s3.secretName", "S3_Keys", "but must be"]
- title: "a backup with an invalid endpoint"
  spec: {backup: {s3: {bucket: kv-backups, endpoint: "ftp://minio"}}}
  verdict: refused
  message: ["spec.backup.s3.endpoint", "ftp://minio", "but must be"]
- title: "a backup with a path as its claimName"
  spec: {backup: {volume: {claimName: /backups}}}
  verdict: refused
  message: ["spec.backup.volume.claimName", "/backups", "but must be"]
- title: "a restore without a location"
  spec: {bootstrap: {restore: {cluster: demo}}}
  verdict: refused
  message: ["spec.bootstrap.restore must have exactly one of s3 and volume"]
- title: "a restore with two locations"
  spec: {bootstrap: {restore: {cluster: demo, volume: {claimName: backups}, s3: {bucket: kv-backups}}}}
  verdict: refused
  message: ["spec.bootstrap.restore must have exactly one of s3 and volume"]
- title: "a restore without a bucket"
  spec: {bootstrap: {restore: {cluster: demo, s3: {prefix: prod}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.s3.bucket", "Required"]
- title: "a restore with an https URL as its bucket"
  spec: {bootstrap: {restore: {cluster: demo, s3: {bucket: "https://kvb"}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.s3.bucket", "https://kvb", "but must be"]
- title: "a restore with an invalid prefix"
  spec: {bootstrap: {restore: {cluster: demo, s3: {bucket: kv-backups, prefix: "../prod"}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.s3.prefix", "../prod", "but must be"]
- title: "a restore with an invalid region"
  spec: {bootstrap: {restore: {cluster: demo, s3: {bucket: kv-backups, region: "eu central"}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.s3.region", "eu central", "but must be"]
- title: "a restore with an invalid secretName"
  spec: {bootstrap: {restore: {cluster: demo, s3: {bucket: kv-backups, secretName: "S3_Keys"}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.s3.secretName", "S3_Keys", "but must be"]
- title: "a restore with an invalid endpoint"
  spec: {bootstrap: {restore: {cluster: demo, s3: {bucket: kv-backups, endpoint: "ftp://minio"}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.s3.endpoint", "ftp://minio", "but must be"]
- title: "a restore with a path as its claimName"
  spec: {bootstrap: {restore: {cluster: demo, volume: {claimName: /backups}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.volume.claimName", "/backups", "but must be"]
- title: "an rpo that is too short"
  spec: {backup: {volume: {claimName: backups}, rpo: 9s}}
  verdict: refused
  message: ["spec.backup.rpo is 9s but must be from 10s to 1h"]
- title: "an rpo that is too long"
  spec: {backup: {volume: {claimName: backups}, rpo: 61m}}
  verdict: refused
  message: ["spec.backup.rpo is 61m but must be from 10s to 1h"]
- title: "a retention in words"
  spec: {backup: {volume: {claimName: backups}, retention: 7 days}}
  verdict: refused
  message: ["spec.backup.retention is 7 days but must be a duration"]
- title: "backup durations in days and with several units"
  spec: {backup: {volume: {claimName: backups}, rpo: 1m30s, retention: 7d, schedule: {cron: "@daily", keepFor: 720h0m0s}}}
  verdict: accepted
- title: "backup durations at their limits"
  spec: {backup: {volume: {claimName: backups}, rpo: 0.1h54m, retention: 521w3d, schedule: {cron: "0 3 * * SUN-THU", keepFor: 59m59s1000ms}}}
  verdict: accepted
- title: "a retention just above the limit"
  spec: {backup: {volume: {claimName: backups}, retention: 3650d1ms}}
  verdict: refused
  message: ["spec.backup.retention is 3650d1ms but must be from 1h to 87600h"]
- title: "a huge retention"
  spec: {backup: {volume: {claimName: backups}, retention: 999999999w}}
  verdict: refused
  message: ["spec.backup.retention is 999999999w but must be from 1h to 87600h"]
- title: "a negative retention"
  spec: {backup: {volume: {claimName: backups}, retention: -7d}}
  verdict: refused
  message: ["spec.backup.retention is -7d but must be a duration"]
- title: "healing durations in days and with several units"
  spec: {healing: {downAfter: 1m0s, replaceAfter: 1.5d}}
  verdict: accepted
- title: "a replaceAfter below a downAfter with several units"
  spec: {healing: {downAfter: 1m30s, replaceAfter: 1.25m}}
  verdict: refused
  message: ["spec.healing.replaceAfter is 1.25m but must be at least spec.healing.downAfter, 1m30s"]
- title: "delays with fractions and several units"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {min: 0m0s, max: 1.5s, members: [{name: demo-2, min: 0.5s, max: 1s500ms}]}}}
  verdict: accepted
- title: "a delay of 2^32 milliseconds"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {max: 4294967s296ms}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.max is 4294967s296ms but must be from 0ms to 10s"]
- title: "an empty delay"
  spec: {mode: SingleLeader, faultInjection: {replicationDelay: {max: ""}}}
  verdict: refused
  message: ["spec.faultInjection.replicationDelay.max"]
- title: "a bucket URL, an absolute prefix and an endpoint without a scheme"
  spec: {backup: {s3: {bucket: "s3://kvb", prefix: /prod, endpoint: "127.0.0.1:19000"}}}
  verdict: accepted
- title: "a legacy bucket name and a prefix with other characters"
  spec: {backup: {s3: {bucket: Kv_b, prefix: "my backups/.kv/café+1/", endpoint: s3.example.com}}}
  verdict: accepted
- title: "a restore from a bucket URL with a path"
  spec: {bootstrap: {restore: {cluster: demo, s3: {bucket: "s3://kvb/eu/prod/", prefix: /, endpoint: "[::1]:9000"}}}}
  verdict: accepted
- title: "a prefix with an empty segment"
  spec: {backup: {s3: {bucket: kvb, prefix: a//b}}}
  verdict: refused
  message: ["spec.backup.s3.prefix is a//b but must be a path"]
- title: "a retention that is too short"
  spec: {backup: {volume: {claimName: backups}, retention: 59m}}
  verdict: refused
  message: ["spec.backup.retention is 59m but must be from 1h to 87600h"]
- title: "a snapshot rate without its unit"
  spec: {backup: {volume: {claimName: backups}, bytesPerSecond: 20}}
  verdict: refused
  message: ["spec.backup.bytesPerSecond is 20 but must be at least 64Ki"]
- title: "a snapshot rate with a fraction"
  spec: {backup: {volume: {claimName: backups}, bytesPerSecond: 1.5Mi}}
  verdict: refused
  message: ["spec.backup.bytesPerSecond", "but must be a whole number of bytes"]
- title: "an RPO that is no duration"
  spec: {backup: {volume: {claimName: backups}, rpo: soon}}
  verdict: refused
  message: ["spec.backup.rpo", "but must be a duration"]
- title: "a schedule without a cron expression"
  spec: {backup: {volume: {claimName: backups}, schedule: {keepFor: 24h}}}
  verdict: refused
  message: ["spec.backup.schedule.cron", "Required"]
- title: "an empty time zone"
  spec: {backup: {volume: {claimName: backups}, schedule: {cron: "0 3 * * *", timeZone: ""}}}
  verdict: refused
  message: ["spec.backup.schedule.timeZone", "at least 1"]
- title: "a keepFor that is too short"
  spec: {backup: {volume: {claimName: backups}, schedule: {cron: "0 3 * * *", keepFor: 5m}}}
  verdict: refused
  message: ["spec.backup.schedule.keepFor is 5m but must be from 1h to 87600h"]
- title: "a keepFor that is no duration"
  spec: {backup: {volume: {claimName: backups}, schedule: {cron: "0 3 * * *", keepFor: forever}}}
  verdict: refused
  message: ["spec.backup.schedule.keepFor", "but must be a duration"]
- title: "a restore without a source cluster"
  spec: {bootstrap: {restore: {volume: {claimName: backups}}}}
  verdict: refused
  message: ["spec.bootstrap.restore.cluster must name the source cluster"]
- title: "a restore with an invalid cluster ID"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, clusterId: a/b}}}
  verdict: refused
  message: ["spec.bootstrap.restore.clusterId", "a/b", "but must be"]
- title: "a restore with an invalid cluster name"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: Demo}}}
  verdict: refused
  message: ["spec.bootstrap.restore.cluster", "but must be a KvCluster name"]
- title: "a restore with an invalid backup name"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo, backup: Nightly_7}}}
  verdict: refused
  message: ["spec.bootstrap.restore.backup", "Nightly_7", "but must be"]
- title: "a restore time without a zone"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo, time: "2026-05-01T10:00:00"}}}
  verdict: refused
  message: ["spec.bootstrap.restore.time", "2026-05-01T10:00:00", "but must be"]
- title: "a restore of both a backup and a time"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo, backup: nightly-7, time: "2026-05-01T10:00:00Z"}}}
  verdict: refused
  message: ["spec.bootstrap.restore.time and spec.bootstrap.restore.backup cannot both be set"]
- title: "a link gets its defaults"
  spec: {link: {role: Primary, address: "west:50051"}}
  verdict: accepted
  defaulted: {"link.replication": "Async", "link.bytesPerSecond": "20Mi", "link.paused": false, "readOnly": false}
- title: "a link with every field"
  spec: {readOnly: true, link: {role: Primary, address: "[2001:db8::1]:65535", multiWriterPrefixes: [carts/, ""], replication: Sync, bytesPerSecond: 1024, paused: true}}
  verdict: accepted
- title: "a read-only cluster without a link"
  spec: {readOnly: true}
  verdict: accepted
- title: "a single-leader primary without multi-writer prefixes"
  spec: {mode: SingleLeader, defaultConsistency: Strong, link: {role: Primary, address: "west:50051"}}
  verdict: accepted
- title: "a secondary with settings that apply after its promotion"
  spec: {mode: SingleLeader, defaultConsistency: Strong, durability: Periodic, fsyncIntervalMillis: 10, link: {role: Secondary, address: "west:50051", multiWriterPrefixes: [carts/]}}
  verdict: accepted
- title: "an existing cluster becomes a primary"
  before: {}
  spec: {link: {role: Primary, address: "west:50051"}}
  verdict: accepted
- title: "a secondary is paused"
  before: {link: {role: Secondary, address: "west:50051"}}
  spec: {link: {role: Secondary, address: "west:50051", paused: true}}
  verdict: accepted
- title: "a secondary becomes a primary in one edit"
  before: {link: {role: Secondary, address: "west:50051"}}
  spec: {link: {role: Primary, address: "west:50051"}}
  verdict: accepted
- title: "an existing cluster becomes a secondary"
  before: {}
  spec: {link: {role: Secondary, address: "west:50051"}}
  verdict: refused
  message: ["spec.link.role can be Secondary only when the cluster is created"]
- title: "a primary becomes a secondary"
  before: {link: {role: Primary, address: "west:50051"}}
  spec: {link: {role: Secondary, address: "west:50051"}}
  verdict: refused
  message: ["spec.link.role can be Secondary only when the cluster is created"]
- title: "a secondary with a restore"
  spec: {bootstrap: {restore: {volume: {claimName: backups}, cluster: demo}}, link: {role: Secondary, address: "west:50051"}}
  verdict: refused
  message: ["spec.link.role cannot be Secondary together with spec.bootstrap.restore"]
- title: "a link without a role"
  spec: {link: {address: "west:50051"}}
  verdict: refused
  message: ["spec.link.role", "Required"]
- title: "a link with an unknown role"
  spec: {link: {role: Standby, address: "west:50051"}}
  verdict: refused
  message: ["spec.link.role", "Standby"]
- title: "a link without an address"
  spec: {link: {role: Primary}}
  verdict: refused
  message: ["spec.link.address", "Required"]
- title: "a link address without a port"
  spec: {link: {role: Primary, address: west}}
  verdict: refused
  message: ["spec.link.address", "west", "but must be"]
- title: "a link address with a port above 65535"
  spec: {link: {role: Primary, address: "west:65536"}}
  verdict: refused
  message: ["spec.link.address", "west:65536", "but must be"]
- title: "an unknown replication"
  spec: {link: {role: Primary, address: "west:50051", replication: sync}}
  verdict: refused
  message: ["spec.link.replication", "sync"]
- title: "a link rate without its unit"
  spec: {link: {role: Primary, address: "west:50051", bytesPerSecond: 20}}
  verdict: refused
  message: ["spec.link.bytesPerSecond is 20 but must be from 1Ki to 1Ti"]
- title: "a link rate with a fraction"
  spec: {link: {role: Primary, address: "west:50051", bytesPerSecond: 1.5Mi}}
  verdict: refused
  message: ["spec.link.bytesPerSecond", "but must be a whole number of bytes"]
- title: "a link rate that is too high"
  spec: {link: {role: Primary, address: "west:50051", bytesPerSecond: 2Ti}}
  verdict: refused
  message: ["spec.link.bytesPerSecond is 2Ti but must be from 1Ki to 1Ti"]
- title: "too many multi-writer prefixes"
  spec: {link: {role: Primary, address: "west:50051", multiWriterPrefixes: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16, p17, p18, p19, p20, p21, p22, p23, p24, p25, p26, p27, p28, p29, p30, p31, p32, p33, p34, p35, p36, p37, p38, p39, p40, p41, p42, p43, p44, p45, p46, p47, p48, p49, p50, p51, p52, p53, p54, p55, p56, p57, p58, p59, p60, p61, p62, p63, p64]}}
  verdict: refused
  message: ["spec.link.multiWriterPrefixes", "at most 64"]
- title: "a multi-writer prefix of 342 characters and 1026 bytes"
  spec: {link: {role: Primary, address: "west:50051", multiWriterPrefixes: ["€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€"]}}
  verdict: refused
  message: ["spec.link.multiWriterPrefixes may have at most 1024 bytes each"]
- title: "multi-writer prefixes in single-leader mode"
  spec: {mode: SingleLeader, link: {role: Primary, address: "west:50051", multiWriterPrefixes: [carts/]}}
  verdict: refused
  message: ["spec.mode must be Leaderless on a primary with spec.link.multiWriterPrefixes"]
- title: "multi-writer prefixes with the default level Strong"
  spec: {defaultConsistency: Strong, link: {role: Primary, address: "west:50051", multiWriterPrefixes: [carts/]}}
  verdict: refused
  message: ["spec.defaultConsistency cannot be Strong on a primary with spec.link.multiWriterPrefixes"]
- title: "multi-writer prefixes with periodic syncs"
  spec: {durability: Periodic, fsyncIntervalMillis: 10, link: {role: Primary, address: "west:50051", multiWriterPrefixes: [carts/]}}
  verdict: refused
  message: ["spec.durability must be Fsync on a primary with spec.link.multiWriterPrefixes"]
- title: "an empty security section"
  spec: {security: {}}
  verdict: accepted
- title: "every security field"
  spec: {security: {clientAuth: Required, peerTls: Auto, tls: {secretName: demo-tls, serverName: kv.example.com}, clientCa: partners, access: [{serviceAccount: orders/api, allow: [Read, Write], prefixes: [orders/]}, {serviceAccount: "orders/*", allow: [Read], allKeys: true}, {user: importer, tokenSha256: [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb], allow: [Write, Replicate], allKeys: true}, {certificate: "Edge proxy", allow: [Admin]}]}}
  verdict: accepted
- title: "switching to Disabled keeps the rules"
  before: {security: {clientAuth: Required, access: [{certificate: edge, allow: [Read], allKeys: true}]}}
  spec: {security: {clientAuth: Disabled, access: [{certificate: edge, allow: [Read], allKeys: true}]}}
  verdict: accepted
- title: "Permissive without peer TLS"
  spec: {security: {clientAuth: Permissive, peerTls: Disabled}}
  verdict: accepted
- title: "a link with credentials"
  spec: {link: {role: Primary, address: "west:50051", credentialsSecret: west.link}}
  verdict: accepted
- title: "link credentials in another namespace"
  spec: {link: {role: Primary, address: "west:50051", credentialsSecret: other/west}}
  verdict: refused
  message: ["spec.link.credentialsSecret", "other/west", "but must be"]
- title: "an unknown clientAuth"
  spec: {security: {clientAuth: required}}
  verdict: refused
  message: ["spec.security.clientAuth", "required"]
- title: "an unknown peerTls"
  spec: {security: {peerTls: Strict}}
  verdict: refused
  message: ["spec.security.peerTls", "Strict"]
- title: "rules without clientAuth"
  spec: {security: {access: [{certificate: edge, allow: [Read], allKeys: true}]}}
  verdict: accepted
- title: "a rule with a Secret and scripts"
  spec: {security: {applicationSecret: false, tokenOverlap: 1h, allowPlaintextTokens: true, access: [{user: a, secret: a-kv, allow: [Read, Write, Script], prefixes: [a/]}]}}
  verdict: accepted
- title: "a rule with a Secret and a hash"
  spec: {security: {access: [{user: a, secret: a-kv, tokenSha256: [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa], allow: [Admin]}]}}
  verdict: refused
  message: ["spec.security.access.tokenSha256 or secret is required with user, but not both"]
- title: "a Secret in another namespace"
  spec: {security: {access: [{user: a, secret: orders/kv, allow: [Admin]}]}}
  verdict: refused
  message: ["spec.security.access[0].secret", "orders/kv", "but must be"]
- title: "a token overlap of zero"
  spec: {security: {tokenOverlap: 0s}}
  verdict: refused
  message: ["spec.security.tokenOverlap", "0s", "from 1s to 168h"]
- title: "a token overlap that is no duration"
  spec: {security: {tokenOverlap: brief}}
  verdict: refused
  message: ["spec.security.tokenOverlap", "but must be a duration"]
- title: "a rule without prefixes or allKeys"
  spec: {security: {access: [{certificate: edge, allow: [Read]}]}}
  verdict: refused
  message: ["spec.security.access needs prefixes or allKeys: true"]
- title: "a rule that loses its prefixes"
  before: {security: {access: [{certificate: edge, allow: [Write], prefixes: [a/]}]}}
  spec: {security: {access: [{certificate: edge, allow: [Write], allKeys: false}]}}
  verdict: refused
  message: ["spec.security.access needs prefixes or allKeys: true"]
- title: "a rule with prefix instead of prefixes"
  spec: {security: {access: [{certificate: edge, allow: [Read], prefix: [orders/], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.prefix is not supported; use prefixes"]
- title: "a rule with prefixes and allKeys"
  spec: {security: {access: [{certificate: edge, allow: [Read], prefixes: [a/], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.allKeys cannot be combined with prefixes"]
- title: "sources of the network policy"
  spec: {networkPolicy: {from: [{podSelector: {}}, {namespaceSelector: {matchLabels: {team: a}}}, {ipBlock: {cidr: 10.0.0.0/8}}]}}
  verdict: accepted
- title: "Required without peer TLS"
  spec: {security: {clientAuth: Required, peerTls: Disabled}}
  verdict: refused
  message: ["spec.security.peerTls cannot be Disabled"]
- title: "too many rules"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}, {certificate: a, allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access", "at most 256"]
- title: "a rule without an identity"
  spec: {security: {clientAuth: Required, access: [{allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access needs exactly one of"]
- title: "a rule with two identities"
  spec: {security: {clientAuth: Required, access: [{serviceAccount: a/b, certificate: edge, allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access needs exactly one of"]
- title: "a user without a hash"
  spec: {security: {clientAuth: Required, access: [{user: a, allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.tokenSha256 or secret is required with user"]
- title: "a hash without a user"
  spec: {security: {clientAuth: Required, access: [{certificate: a, tokenSha256: [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa], allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.tokenSha256 or secret is required with user, but not both, and neither is allowed without user"]
- title: "an empty list of hashes"
  spec: {security: {clientAuth: Required, access: [{user: a, tokenSha256: [], allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access[0].tokenSha256", "at least 1"]
- title: "three hashes"
  spec: {security: {clientAuth: Required, access: [{user: a, tokenSha256: [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa], allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access[0].tokenSha256", "at most 2"]
- title: "an upper-case hash"
  spec: {security: {clientAuth: Required, access: [{user: a, tokenSha256: [AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA], allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.tokenSha256 must list SHA-256 hashes"]
- title: "the user admin"
  spec: {security: {clientAuth: Required, access: [{user: admin, tokenSha256: [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa], allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.user cannot be admin"]
- title: "a user name with a space"
  spec: {security: {clientAuth: Required, access: [{user: "a b", tokenSha256: [aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa], allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access[0].user", "but must be"]
- title: "a ServiceAccount without its namespace"
  spec: {security: {clientAuth: Required, access: [{serviceAccount: api, allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.serviceAccount must be NAMESPACE/NAME or NAMESPACE/*"]
- title: "the ServiceAccounts of all namespaces"
  spec: {security: {clientAuth: Required, access: [{serviceAccount: "*/*", allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access.serviceAccount must be NAMESPACE/NAME or NAMESPACE/*"]
- title: "an empty common name"
  spec: {security: {clientAuth: Required, access: [{certificate: "", allow: [Read], allKeys: true}]}}
  verdict: refused
  message: ["spec.security.access[0].certificate", "at least 1"]
- title: "a rule without permissions"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: []}]}}
  verdict: refused
  message: ["spec.security.access[0].allow", "at least 1"]
- title: "an empty prefix"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: [Read], prefixes: [""]}]}}
  verdict: refused
  message: ["spec.security.access.prefixes must have 1 to 128 bytes each"]
- title: "a prefix of 43 characters and 129 bytes"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: [Read], prefixes: ["€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€€"]}]}}
  verdict: refused
  message: ["spec.security.access.prefixes must have 1 to 128 bytes each"]
- title: "too many prefixes"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: [Read], prefixes: [p0, p1, p2, p3, p4, p5, p6, p7, p8, p9, p10, p11, p12, p13, p14, p15, p16]}]}}
  verdict: refused
  message: ["spec.security.access[0].prefixes", "at most 16"]
- title: "prefixes with Admin"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: [Read, Admin], prefixes: [a/]}]}}
  verdict: refused
  message: ["spec.security.access.prefixes cannot be combined with Admin or Replicate"]
- title: "prefixes with Replicate"
  spec: {security: {clientAuth: Required, access: [{certificate: a, allow: [Read, Replicate], prefixes: [a/]}]}}
  verdict: refused
  message: ["spec.security.access.prefixes cannot be combined with Admin or Replicate"]
- title: "an invalid certificate Secret"
  spec: {security: {tls: {secretName: Demo, serverName: kv.example.com}}}
  verdict: refused
  message: ["spec.security.tls.secretName", "Demo", "but must be"]
- title: "a wildcard as the server name"
  spec: {security: {tls: {secretName: demo-tls, serverName: "*.example.com"}}}
  verdict: refused
  message: ["spec.security.tls.serverName", "but must be"]
- title: "a certificate without a server name"
  spec: {security: {tls: {secretName: demo-tls}}}
  verdict: refused
  message: ["spec.security.tls.serverName", "Required"]
- title: "an invalid client CA"
  spec: {security: {clientCa: a_b}}
  verdict: refused
  message: ["spec.security.clientCa", "a_b", "but must be"]
- title: "an empty service section"
  spec: {service: {}}
  verdict: accepted
  defaulted: {"service.type": "ClusterIP"}
- title: "every service field"
  spec: {service: {type: LoadBalancer, annotations: {example.com/internal: "true"}, labels: {tier: edge}, loadBalancerSourceRanges: [203.0.113.0/24, "2001:db8::/32"], loadBalancerClass: service.k8s.aws/nlb, externalTrafficPolicy: Local, nodePorts: {grpc: 30051, http: 30080, https: 30443, redis: 30379}}}
  verdict: accepted
- title: "an unknown Service type"
  spec: {service: {type: ExternalName}}
  verdict: refused
  message: ["spec.service.type", "ExternalName", "LoadBalancer"]
- title: "source ranges without a load balancer"
  spec: {service: {type: NodePort, loadBalancerSourceRanges: [10.0.0.0/8]}}
  verdict: refused
  message: ["spec.service.loadBalancerSourceRanges requires spec.service.type LoadBalancer"]
- title: "a load balancer class without a load balancer"
  spec: {service: {loadBalancerClass: example.com/lb}}
  verdict: refused
  message: ["spec.service.loadBalancerClass requires spec.service.type LoadBalancer"]
- title: "another class for an existing load balancer"
  before: {service: {type: LoadBalancer}}
  spec: {service: {type: LoadBalancer, loadBalancerClass: example.com/lb}}
  verdict: refused
  message: ["spec.service.loadBalancerClass cannot change"]
- title: "a traffic policy for an internal Service"
  spec: {service: {externalTrafficPolicy: Local}}
  verdict: refused
  message: ["spec.service.externalTrafficPolicy requires spec.service.type NodePort or LoadBalancer"]
- title: "node ports for an internal Service"
  spec: {service: {nodePorts: {grpc: 30051}}}
  verdict: refused
  message: ["spec.service.nodePorts requires spec.service.type NodePort or LoadBalancer"]
- title: "a node port of 0 for grpc"
  spec: {service: {type: NodePort, nodePorts: {grpc: 0}}}
  verdict: refused
  message: ["spec.service.nodePorts.grpc", "0"]
- title: "a node port of 65536 for http"
  spec: {service: {type: NodePort, nodePorts: {http: 65536}}}
  verdict: refused
  message: ["spec.service.nodePorts.http", "65536"]
- title: "a node port of -1 for https"
  spec: {service: {type: NodePort, nodePorts: {https: -1}}}
  verdict: refused
  message: ["spec.service.nodePorts.https", "-1"]
- title: "a node port of 300379 for redis"
  spec: {service: {type: NodePort, nodePorts: {redis: 300379}}}
  verdict: refused
  message: ["spec.service.nodePorts.redis", "300379"]
- title: "labels and annotations for all objects"
  spec: {commonMetadata: {labels: {team: pay, app.kubernetes.io/part-of: shop, empty: ""}, annotations: {example.com/owner: "Ada <ada@example.com>"}}}
  verdict: accepted
