FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl etcd-client etcd-server \
 && rm -rf /var/lib/apt/lists/*
RUN install -d -o etcd -m 700 /data
COPY . /app/
WORKDIR /app
USER etcd
CMD ["sh", "etcd.sh"]
