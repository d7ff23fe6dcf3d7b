-- Runs once, before the cluster has a standby that could confirm a commit.
SET synchronous_commit = local;
\set password `cat /run/secrets/app-password`
CREATE ROLE notes LOGIN PASSWORD :'password';
CREATE DATABASE notes OWNER notes;
