# Never installed. The scripts in the parent folder render it, because Helm can create certificates and edit YAML,
# and the installation needs Helm anyway.
apiVersion: v2
name: generators
version: 1.0.0
