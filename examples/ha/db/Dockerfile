FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl patroni postgresql-15 python3-etcd \
 && rm -rf /var/lib/apt/lists/*
RUN install -d -o postgres -m 700 /data
COPY . /app/
WORKDIR /app
ENV PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin
USER postgres
CMD ["sh", "patroni.sh"]
