# Build the JAR first, with "mvn package".
FROM eclipse-temurin:25-jre
COPY --chown=65532:65532 target/payments.jar /payments.jar
USER 65532:65532
ENTRYPOINT ["java", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-jar", "/payments.jar"]
